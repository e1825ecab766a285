package io.trivet.server.http.monitor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.directory.Repair;
import io.trivet.server.raft.peer.Integrity;
import java.util.Locale;

/** Writes the fields of {@code GET /v1/cluster} about the integrity of a member's data. Stateless. */
public final class IntegrityJson {
    private IntegrityJson() {}

    public static void write(Integrity integrity, ObjectNode member) {
        if (integrity.isCorrupt()) {
            member.put("damaged", true);
        }
        if (integrity.check().index() > 0) {
            write(integrity.check(), member.putObject("check"));
        }
        Repair repair = integrity.lastRepair();
        if (repair != null) {
            write(repair, member.putObject("repair"));
        }
    }

    private static void write(Integrity.Check check, ObjectNode json) {
        json.put("index", check.index())
                .put("running", check.isRunning())
                .put("scrubs", check.scrubs())
                .put("verdict", check.verdict().name().toLowerCase(Locale.ROOT));
        if (!check.digest().isEmpty()) {
            json.put("digest", check.digest());
        }
        if (check.progress().totalBytes() > 0) {
            json.put("read_bytes", check.progress().loadedBytes())
                    .put("total_bytes", check.progress().totalBytes());
        }
    }

    private static void write(Repair repair, ObjectNode json) {
        json.put("damage", repair.corruption().kind().apiName())
                .put("detail", repair.corruption().detail())
                .put("found", repair.corruption().found().toString())
                .put("repaired", repair.repaired().toString())
                .put("action", repair.action());
        if (!repair.aside().isEmpty()) {
            json.put("aside", repair.aside());
        }
    }
}
