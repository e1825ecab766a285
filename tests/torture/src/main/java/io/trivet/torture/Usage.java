package io.trivet.torture;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * How often a run has used each feature. A run that passes without using one proves nothing about it.
 *
 * @param counts by what is counted, in the order of the report
 */
record Usage(Map<String, Long> counts) {

    /** The length from which the store keeps a value apart from its row. */
    private static final int LONG_VALUE_BYTES = 1_024;

    /** Counts from the start of the run. */
    static Usage of(LocalCluster cluster, Load load, List<Operation> operations) {
        List<Operation> succeeded = operations.stream()
                .filter(operation -> operation.outcome() == Operation.Outcome.OK)
                .toList();
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("responses of /v1", succeeded.size() - load.etcdResponses());
        counts.put("responses of etcd's API", load.etcdResponses());
        counts.put(
                "responses of observers",
                count(succeeded, operation -> cluster.observers().contains(cluster.node(operation.node()))));
        counts.put(
                "long values",
                count(
                        succeeded,
                        write -> write.isAppliedWrite()
                                && Objects.toString(write.result(), "").length() >= LONG_VALUE_BYTES));
        counts.putAll(load.recipeChecks());
        counts.putAll(load.quotas().counts());
        counts.put("compactions", load.compactor().compactions());
        counts.put("changes of the token requirement", load.requirementChanges());
        counts.put("member changes", (long) cluster.operator().memberChanges());
        counts.put(
                "restarts",
                cluster.nodes().stream().mapToLong(node -> node.starts() - 1L).sum());
        return new Usage(counts);
    }

    private static <T> long count(List<T> all, Predicate<T> counted) {
        return all.stream().filter(counted).count();
    }

    /** What was used after an earlier count. */
    Usage since(Usage earlier) {
        Map<String, Long> more = new LinkedHashMap<>(counts);
        earlier.counts().forEach((what, count) -> more.merge(what, -count, Long::sum));
        return new Usage(more);
    }

    /** A copy with one more count. */
    Usage with(String what, long count) {
        Map<String, Long> more = new LinkedHashMap<>(counts);
        more.put(what, count);
        return new Usage(more);
    }

    /** How many nodes refuse a request without a token, over TLS. */
    static long secured(LocalCluster cluster) {
        return count(cluster.nodes(), Usage::isSecured);
    }

    private static boolean isSecured(NodeProcess node) {
        return node.http().getScheme().equals("https")
                && node.client().with("").get(Probes.PREFIX + 0).status() == 401;
    }

    /** The features that were not used, as violations. */
    List<String> unused() {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() <= 0)
                .map(count -> "there were no " + count.getKey())
                .toList();
    }

    @Override
    public String toString() {
        return counts.entrySet().stream()
                .map(count -> String.format(Locale.ROOT, "%,d %s", count.getValue(), count.getKey()))
                .collect(Collectors.joining(", ", "used: ", ""));
    }
}
