package io.trivet.server.cli;

import io.trivet.client.TrivetException;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.config.ConfigException;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.tls.TlsException;

/** The only place that turns failures into exit codes and error messages. */
final class Failures {
    private Failures() {}

    static ExitCode exitCode(Exception failure) {
        return switch (failure) {
            case ConfigException _, TlsException _ -> ExitCode.CONFIGURATION;
            case Refusal e -> e.exitCode();
            case BackupException e -> e.exitCode();
            case ArchiveException e -> e.exitCode();
            case BucketException e -> new ArchiveException(e).exitCode();
            case ClusterException _, TrivetException _ -> ExitCode.CLUSTER;
            default -> ExitCode.INTERNAL;
        };
    }

    /** Describes a failure: only the message for an expected one, and also the type for an unexpected one. */
    static String sentence(Exception failure) {
        if (failure instanceof TrivetException e) {
            return ClientFailure.sentence(e);
        }
        return exitCode(failure) == ExitCode.INTERNAL ? failure.toString() : String.valueOf(failure.getMessage());
    }
}
