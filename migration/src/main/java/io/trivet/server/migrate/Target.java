package io.trivet.server.migrate;

import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.MigrationStatusRequest;

/** The cluster that a migration copies into. */
final class Target {
    private final Connection connection;
    private final Reads reads;

    Target(Connection connection) {
        this.connection = connection;
        this.reads = new Reads(connection, Pages.CLUSTER_KEYS);
    }

    Reads reads() {
        return reads;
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
