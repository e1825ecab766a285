package io.trivet.server.directory;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.command.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The JSON form of a cluster's {@link Incarnation}, as a part of {@code node.json}. Earlier releases ignore the takeover.
 * Stateless.
 */
final class IncarnationJson {
    private IncarnationJson() {}

    static void write(Incarnation incarnation, ObjectNode node) {
        ArrayNode members = node.put("id", incarnation.id()).putArray("members");
        for (Member member : incarnation.members()) {
            ObjectNode written = members.addObject()
                    .put("id", member.id())
                    .put("instance", member.instance())
                    .put("raft", member.raft())
                    .put("http", member.http());
            if (member.observer()) {
                written.put("observer", true);
            }
        }
        Takeover takeover = incarnation.takeover();
        if (takeover != null) {
            write(takeover, node.putObject("takeover"));
        }
        if (incarnation.firstRevision() > 0) {
            node.put("first_revision", incarnation.firstRevision());
        }
    }

    private static void write(Takeover takeover, ObjectNode node) {
        node.put("time", takeover.time().toString())
                .put("source", takeover.source())
                .put("committed_index", takeover.committedIndex())
                .put("revision", takeover.revision())
                .put("age_millis", takeover.age().toMillis())
                .put("term", takeover.term())
                .put("cluster_millis", takeover.clusterMillis());
        takeover.reasons().forEach(node.putObject("reasons")::put);
        takeover.predecessors().forEach(node.putArray("predecessors")::add);
        takeover.voters().forEach(node.putArray("voters")::add);
        takeover.lost().forEach(node.putArray("lost")::add);
        takeover.removed().forEach(node.putArray("removed")::add);
    }

    static Incarnation read(JsonNode node) throws IOException {
        List<Member> members = new ArrayList<>();
        for (JsonNode member : node.path("members")) {
            members.add(new Member(
                    text(member, "id"),
                    text(member, "instance"),
                    text(member, "raft"),
                    text(member, "http"),
                    member.path("observer").asBoolean()));
        }
        return new Incarnation(
                text(node, "id"),
                members,
                node.has("takeover") ? takeover(node.get("takeover")) : null,
                node.path("first_revision").asLong());
    }

    private static Takeover takeover(JsonNode node) throws IOException {
        return new Takeover(
                Corruption.time(node, "time"),
                texts(node, "predecessors"),
                text(node, "source"),
                texts(node, "voters"),
                texts(node, "lost"),
                texts(node, "removed"),
                number(node, "committed_index"),
                number(node, "revision"),
                Duration.ofMillis(number(node, "age_millis")),
                number(node, "term"),
                node.path("cluster_millis").asLong(),
                node.path("reasons").properties().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, reason -> reason.getValue().asText())));
    }

    static String text(JsonNode node, String name) throws IOException {
        JsonNode value = node.path(name);
        require(value.isTextual(), name);
        return value.asText();
    }

    static long number(JsonNode node, String name) throws IOException {
        JsonNode value = node.path(name);
        require(value.isIntegralNumber(), name);
        return value.asLong();
    }

    private static List<String> texts(JsonNode node, String name) throws IOException {
        JsonNode list = node.path(name);
        require(list.isArray(), name);
        List<String> texts = new ArrayList<>();
        list.forEach(item -> texts.add(item.asText()));
        return texts;
    }

    private static void require(boolean isThere, String name) throws IOException {
        if (!isThere) {
            throw new IOException("no " + name);
        }
    }
}
