package io.trivet.server.monitor;

/**
 * Writes the PromQL that combines the series of a cluster's members. One Prometheus may scrape several clusters, also in one job, and
 * only {@code trivet_build_info} says to which a node belongs.
 */
final class ClusterPromql {
    /** The labels that identify a node. In Kubernetes, pods of two namespaces may have the same name. */
    private static final String NODE = "job, namespace, instance";

    private static final String CLUSTER = "job, namespace, cluster_id";

    /** One series for each node, even while that of its previous version is not stale yet. A second would fail the whole rule. */
    private static final String INFO = "topk by (" + NODE + ") (1, trivet_build_info)";

    private ClusterPromql() {}

    /** Aggregates to one sample for each cluster. */
    static String perCluster(String aggregation, String series) {
        return aggregate(aggregation, CLUSTER, series);
    }

    /** Aggregates to one sample for each {@code member} of each cluster. */
    static String perMember(String aggregation, String series) {
        return aggregate(aggregation, CLUSTER + ", " + MetricExpression.MEMBER, series);
    }

    private static String aggregate(String aggregation, String labels, String series) {
        return aggregation + " by (" + labels + ") ((" + series + ") * on (" + NODE + ") group_left (cluster_id) "
                + INFO + ")";
    }
}
