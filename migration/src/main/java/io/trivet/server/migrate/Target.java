package io.trivet.server.migrate;

import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.MigrationStatusRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import java.net.URI;

/** The cluster that a migration copies into. */
final class Target {
    private final Connection connection;
    private final EtcdApiReads reads;

    Target(Connection connection) {
        this.connection = connection;
        this.reads = new EtcdApiReads(connection, this::range, Pages.CLUSTER_KEYS);
    }

    EtcdApiReads reads() {
        return reads;
    }

    /**
     * During a migration the cluster serves only serializable ranges. One that follows a {@link #status} on the same node
     * is linearizable too, as the status waits for the read index.
     */
    private RangeResponse range(RangeRequest.Builder request) throws CallException, InterruptedException {
        if (request.getSerializable()) {
            return EtcdApiReads.send(connection, request);
        }
        status();
        URI fresh = connection.node();
        RangeResponse response = EtcdApiReads.send(connection, request.clone().setSerializable(true));
        return connection.node().equals(fresh) ? response : range(request);
    }

    MigrationStatus status() throws CallException, InterruptedException {
        return connection.call(
                "trivet.Migration/Status",
                MigrationStatusRequest.getDefaultInstance(),
                MigrationStatus.getDefaultInstance());
    }

    /** @param source the id of etcd's cluster */
    MigrationResponse step(long source, MigrationRequest.Builder step) throws CallException, InterruptedException {
        try {
            return connection.call(
                    "trivet.Migration/Step", step.setSource(source).build(), MigrationResponse.getDefaultInstance());
        } catch (CallException e) { // the step was sized to fit
            throw e.kind() == CallException.Kind.TOO_LARGE ? CallException.refused(String.valueOf(e.getMessage())) : e;
        }
    }
}
