package io.trivet.server.cli;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.backup.EtcdBackup;
import io.trivet.server.backup.Restorable;
import io.trivet.server.backup.TrivetBackup;
import io.trivet.server.backup.Verification;
import io.trivet.server.text.Sizes;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Describes a backup file, for people and for programs.
 *
 * @param verification describes its store; null when only the head was read
 */
record BackupReport(
        Path file, Restorable described, @Nullable Verification verification) {
    /** JSON is UTF-8, but the output has the locale's encoding. ASCII is the same in both. */
    private static final ObjectWriter JSON = JsonMapper.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build()
            .writerWithDefaultPrettyPrinter();

    void print(PrintWriter out, boolean json) throws IOException {
        if (json) {
            out.println(JSON.writeValueAsString(
                    described instanceof TrivetBackup own ? json(own.file()) : json((EtcdBackup) described)));
        } else if (described instanceof TrivetBackup own) {
            print(out, own.file());
        } else {
            print(out, (EtcdBackup) described);
        }
        out.flush();
    }

    private void print(PrintWriter out, EtcdBackup backup) {
        OptionalLong keys = keys(backup);
        line(out, "file", file);
        line(out, "size", backup.bytes() + " bytes (" + Sizes.format(backup.bytes()) + ")");
        line(out, "sha-256", backup.digest());
        line(out, "made by", backup.hasDigest() ? "etcd, as a snapshot" : "etcd, as the file of a member");
        line(out, "revision", backup.revision());
        line(
                out,
                "keys",
                keys.isPresent() ? keys.getAsLong() : "not known, as etcd was compacting; snapshot verify counts them");
        line(out, "leases", backup.summary().leases());
        line(
                out,
                "users, roles",
                backup.summary().users() + ", " + backup.summary().roles());
        if (verification != null) {
            line(out, "content sha-256", verification.content());
        }
        line(
                out,
                "verified",
                (backup.hasDigest() ? "its digest and its pages" : "its pages; it has no digest")
                        + (verification == null ? "" : "; a store can be made of it"));
    }

    private OptionalLong keys(EtcdBackup backup) {
        return verification == null
                ? backup.summary().keys()
                : OptionalLong.of(verification.audit().keys());
    }

    private ObjectNode json(EtcdBackup backup) {
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("file", file.toString())
                .put("bytes", backup.bytes())
                .put("sha256", backup.digest())
                .put("software", "etcd")
                .put("has_digest", backup.hasDigest())
                .put("revision", backup.revision());
        keys(backup).ifPresent(keys -> node.put("keys", keys));
        node.put("leases", backup.summary().leases())
                .put("users", backup.summary().users())
                .put("roles", backup.summary().roles())
                .put("verified", verification != null);
        return verification == null ? node : node.put("content_sha256", verification.content());
    }

    private void print(PrintWriter out, BackupFile backup) {
        CheckpointManifest manifest = backup.manifest();
        line(out, "file", file);
        line(out, "size", backup.bytes() + " bytes (" + Sizes.format(backup.bytes()) + ")");
        line(out, "sha-256", backup.digest());
        line(out, "cluster", manifest.clusterId());
        line(out, "created", manifest.created() + " by trivet " + manifest.software());
        line(out, "revision", manifest.revision());
        line(out, "readable from", "revision " + manifest.compactedRevision());
        line(out, "log index, term", manifest.index() + ", " + manifest.term());
        line(out, "keys", manifest.keys());
        line(out, "store format", manifest.storeFormat());
        line(out, "parts", manifest.parts().size());
        for (Part part : manifest.parts()) {
            line(out, "", part.name() + "  " + part.bytes() + " bytes");
        }
        if (verification == null) {
            line(out, "verified", "no, only its head was read");
        } else {
            line(out, "superseded records", verification.audit().superseded());
            line(out, "changes", verification.audit().changes());
            line(out, "content sha-256", verification.content());
            line(out, "verified", "every digest, and the store agrees with itself");
        }
    }

    private static void line(PrintWriter out, String name, Object value) {
        out.printf(Locale.ROOT, "%-20s %s%n", name, value);
    }

    private ObjectNode json(BackupFile backup) {
        CheckpointManifest manifest = backup.manifest();
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("file", file.toString())
                .put("bytes", backup.bytes())
                .put("sha256", backup.digest())
                .put("cluster_id", manifest.clusterId())
                .put("created", manifest.created().toString())
                .put("software", manifest.software())
                .put("revision", manifest.revision())
                .put("compacted_revision", manifest.compactedRevision())
                .put("index", manifest.index())
                .put("term", manifest.term())
                .put("keys", manifest.keys())
                .put("store_format", manifest.storeFormat())
                .put("verified", verification != null);
        if (verification != null) {
            node.put("superseded", verification.audit().superseded())
                    .put("changes", verification.audit().changes())
                    .put("content_sha256", verification.content());
        }
        ArrayNode parts = node.putArray("parts");
        for (Part part : manifest.parts()) {
            parts.addObject()
                    .put("name", part.name())
                    .put("bytes", part.bytes())
                    .put("sha256", part.sha256());
        }
        return node;
    }
}
