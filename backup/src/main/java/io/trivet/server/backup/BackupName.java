package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names of backups in a directory, such as {@code production-20261220T170421.123Z-4711.trivet}: cluster, time in UTC
 * and revision. The names of one cluster sort by time. Every file system accepts them.
 */
final class BackupName {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The first group has the characters that the configuration allows in a cluster_id. */
    private static final Pattern FORM =
            Pattern.compile("([A-Za-z0-9._-]{1,64})-[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z-[0-9]{1,19}\\.trivet");

    private BackupName() {}

    /** @throws BackupException when the cluster ID, which comes from the network, cannot be part of a file name */
    static String of(CheckpointManifest manifest, Instant time) throws BackupException {
        String name = manifest.clusterId() + "-" + TIME.format(time) + "-" + manifest.revision() + ".trivet";
        if (!isOf(manifest.clusterId(), name)) {
            throw Kind.NOT_A_BACKUP.because("no file can be named after the cluster '" + manifest.clusterId() + "'");
        }
        return name;
    }

    /** Whether a file name is that of a backup of this cluster. */
    static boolean isOf(String clusterId, String name) {
        Matcher form = FORM.matcher(name);
        return form.matches() && form.group(1).equals(clusterId);
    }
}
