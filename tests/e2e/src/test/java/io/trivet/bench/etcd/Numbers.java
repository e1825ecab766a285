package io.trivet.bench.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Translates between the numbers of a script and those of one system. A script counts revisions from its own beginning.
 * {@value #CHOSEN} + 1 is the first lease whose ID the system has chosen itself, and so on.
 */
final class Numbers {

    private static final long CHOSEN = 1_000_000_000L;
    private static final Set<String> REVISIONS = Set.of(
            "revision",
            "create_revision",
            "mod_revision",
            "min_create_revision",
            "max_create_revision",
            "min_mod_revision",
            "max_mod_revision",
            "start_revision",
            "compact_revision",
            "rev");
    /** They tell how a system works. */
    static final Set<String> INTERNAL =
            Set.of("raft_term", "raftTerm", "raftIndex", "raftAppliedIndex", "dbSize", "dbSizeInUse", "dbSizeQuota");

    private static final Set<String> LEASES = Set.of("lease", "ID");

    private final List<Long> chosen = new ArrayList<>();
    private final Set<Long> members = new HashSet<>();
    private long cluster;
    private long start;

    /** A script begins at this revision. */
    void begin(long revision) {
        start = revision;
        chosen.clear();
    }

    void cluster(long id) {
        cluster = id;
    }

    void member(long id) {
        members.add(id);
    }

    Message toSystem(Message request) {
        Message.Builder sent = request.toBuilder();
        request.getAllFields().forEach((field, value) -> {
            if (field.isRepeated()) {
                for (int i = 0; i < request.getRepeatedFieldCount(field); i++) {
                    sent.setRepeatedField(field, i, toSystem(field, request.getRepeatedField(field, i)));
                }
            } else {
                sent.setField(field, toSystem(field, value));
            }
        });
        return sent.build();
    }

    private Object toSystem(FieldDescriptor field, Object value) {
        if (value instanceof Message message) {
            return toSystem(message);
        }
        return value instanceof Long number ? (Object) toSystem(field.getName(), number) : value;
    }

    /** Also takes the names that the gateway accepts beside the usual ones, such as {@code modRevision}. */
    JsonNode toSystem(String name, JsonNode json) {
        if (json instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(toSystem(field.getKey(), field.getValue())));
        } else if (json instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, toSystem(name, array.get(i)));
            }
        } else if (json.isTextual() ? json.textValue().matches("\\d{1,18}") : json.isIntegralNumber()) {
            String field =
                    name.equals("ID") ? name : name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
            long number = toSystem(field, json.asLong());
            return number == json.asLong()
                    ? json
                    : json.isTextual() ? TextNode.valueOf(Long.toString(number)) : LongNode.valueOf(number);
        }
        return json;
    }

    private long toSystem(String field, long number) {
        if (REVISIONS.contains(field)) {
            return number > 0 && number < Long.MAX_VALUE / 2 ? start + number : number;
        }
        int choice = (int) Math.max(0, Math.min(number - CHOSEN, Integer.MAX_VALUE));
        return LEASES.contains(field) && choice > 0 && choice <= chosen.size() ? chosen.get(choice - 1) : number;
    }

    /** A number from an answer, as a script would say it. */
    String toScript(String path, long number) {
        String field = path.substring(path.lastIndexOf('.') + 1);
        if (field.equals("cluster_id")) {
            return number == cluster ? "the cluster" : "not the cluster";
        }
        if (INTERNAL.contains(field)) {
            return number == 0 ? "0" : "a number";
        }
        if (field.equals("member_id") || field.equals("leader") || path.contains("members[") && field.equals("ID")) {
            return members.contains(number) ? "a member" : "no member";
        }
        if (field.equals("TTL") && number > 100) {
            return Long.toString((number + 99) / 100 * 100); // seconds pass
        }
        if (REVISIONS.contains(field)) {
            return Long.toString(number > 0 ? number - start : number);
        }
        if (LEASES.contains(field) && number > CHOSEN) {
            if (!chosen.contains(number)) {
                chosen.add(number);
            }
            return Long.toString(CHOSEN + 1 + chosen.indexOf(number));
        }
        return Long.toString(number);
    }
}
