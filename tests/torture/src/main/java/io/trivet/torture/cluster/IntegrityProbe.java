package io.trivet.torture.cluster;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Asks whether a node's files are intact, and its replica differs from no other, as {@code bin/trivet check} does. Used
 * by one thread.
 */
public final class IntegrityProbe {
    private final NodeProcess node;
    private long index;

    public IntegrityProbe(NodeProcess node) {
        this.node = node;
    }

    /** Starts a check unless one is running. Poll this until it returns true. */
    public boolean isIntact() {
        if (!node.responsive() || !node.client().ready()) {
            index = 0;
            return false;
        }
        index = index == 0 ? node.client().check().orElse(0L) : index;
        JsonNode member = node.client().member(node.id());
        JsonNode check = member.path("check");
        if (index == 0
                || check.path("index").asLong() < index
                || check.path("running").asBoolean()) {
            return false;
        }
        index = 0;
        return check.path("scrubs").asBoolean()
                && !check.path("digest").asText().isEmpty()
                && !member.has("damaged")
                && !check.path("verdict").asText().equals("different");
    }
}
