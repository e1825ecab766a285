package io.trivet.server.directory;

import static io.trivet.server.directory.IncarnationJson.number;
import static io.trivet.server.directory.IncarnationJson.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the node that a data directory belongs to: the content of its {@code node.json}.
 *
 * @param nodeId the node's name in its cluster
 * @param clusterId the cluster
 * @param instance random, created with the directory: a node that has lost its disk comes back with the same name, but
 *     with another instance
 * @param origin {@link #EMPTY}, or what the directory was restored from
 * @param state whether the node is part of its cluster
 * @param incarnation the cluster incarnation that it is part of; null until it is admitted to one
 * @param fence the point in the log at which it joined that incarnation
 * @param bump null unless the directory was restored, and its revision has yet to be raised
 */
public record NodeIdentity(
        String nodeId,
        String clusterId,
        String instance,
        String origin,
        State state,
        @Nullable Incarnation incarnation,
        Fence fence,
        @Nullable AgeBump bump) {

    /** The origin of a directory that started without data. */
    public static final String EMPTY = "empty";

    /** The format of the first release; directories of earlier formats are not read. */
    static final int FORMAT = 3;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int RANDOM_BYTES = 16;

    /** The stages of a node, from a new directory to a removed member. */
    public enum State {
        /** A restore is filling the directory, or was interrupted. */
        RESTORING,
        /** Not part of a cluster yet; may have been restored. */
        NEW,
        /** Part of a cluster. */
        MEMBER,
        /** Continues in the incarnation that has taken over, but its log is not prepared for that yet. */
        TAKING_OVER,
        /** Other members have taken over without it; the incarnation is theirs. */
        LEFT_OUT,
        /** Permanently removed from the cluster. */
        REMOVED,
        /** Has committed entries that the cluster's log lacks, so it must never serve or vote again. */
        DIVERGED
    }

    /** The identity of a new directory. */
    public static NodeIdentity fresh(String nodeId, String clusterId) {
        return new NodeIdentity(nodeId, clusterId, random(), EMPTY, State.NEW, null, Fence.NONE, null);
    }

    /** Returns this identity with another state and origin. */
    public NodeIdentity with(State newState, String newOrigin) {
        return new NodeIdentity(nodeId, clusterId, instance, newOrigin, newState, incarnation, fence, bump);
    }

    /** Returns this identity with another bump. */
    public NodeIdentity with(@Nullable AgeBump newBump) {
        return new NodeIdentity(nodeId, clusterId, instance, origin, state, incarnation, fence, newBump);
    }

    /** Returns this identity with its bump, if it has one, at the given time. */
    public NodeIdentity at(Instant now) {
        return bump == null ? this : with(bump.at(now));
    }

    /** Returns this identity with the incarnation whose first revision it must reach before it is {@link #admitted}. */
    public NodeIdentity forming(Incarnation of) {
        return new NodeIdentity(nodeId, clusterId, instance, origin, state, of, fence, bump);
    }

    /** Returns this identity as a member of an incarnation, without a fence. */
    public NodeIdentity admitted(Incarnation to) {
        return admitted(to, Fence.NONE);
    }

    /** Returns this identity as a member that has joined an incarnation at a fence. */
    public NodeIdentity admitted(Incarnation to, Fence at) {
        return new NodeIdentity(nodeId, clusterId, instance, origin, State.MEMBER, to, at, null);
    }

    /** Whether the node is part of the given incarnation. */
    public boolean isOf(Incarnation other) {
        return incarnation != null && incarnation.id().equals(other.id());
    }

    /** 128 random bits in hexadecimal. */
    public static String random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Encodes the identity as JSON, for {@link IdentityFile} and for other members. */
    public byte[] encode() {
        ObjectNode node = JSON.createObjectNode()
                .put("format", FORMAT)
                .put("node_id", nodeId)
                .put("cluster_id", clusterId)
                .put("instance", instance)
                .put("origin", origin)
                .put("state", state.name().toLowerCase(Locale.ROOT));
        if (incarnation != null) {
            IncarnationJson.write(incarnation, node.putObject("formation"));
        }
        if (!fence.equals(Fence.NONE)) { // releases before 0.8.0 ignore it
            node.putObject("fence").put("index", fence.index()).put("term", fence.term());
        }
        if (bump != null) {
            node.putObject("bump")
                    .put("revision", bump.revision())
                    .put("data_millis", bump.dataTime().toEpochMilli())
                    .put("used", bump.used())
                    .put("clock_millis", bump.clock().toEpochMilli());
        }
        return node.toPrettyString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads what {@link #encode} has written.
     *
     * @throws IOException when the bytes are anything else
     */
    public static NodeIdentity decode(byte[] json) throws IOException {
        JsonNode node = JSON.readTree(json);
        try {
            return new NodeIdentity(
                    text(node, "node_id"),
                    text(node, "cluster_id"),
                    text(node, "instance"),
                    text(node, "origin"),
                    State.valueOf(text(node, "state").toUpperCase(Locale.ROOT)),
                    node.has("formation") ? IncarnationJson.read(node.get("formation")) : null,
                    new Fence(
                            node.at("/fence/index").asLong(),
                            node.at("/fence/term").asLong()),
                    node.has("bump") ? bump(node.get("bump")) : null);
        } catch (IllegalArgumentException e) {
            throw new IOException("unknown state", e);
        }
    }

    private static AgeBump bump(JsonNode node) throws IOException {
        return new AgeBump(
                number(node, "revision"),
                Instant.ofEpochMilli(number(node, "data_millis")),
                number(node, "used"),
                Instant.ofEpochMilli(number(node, "clock_millis")));
    }
}
