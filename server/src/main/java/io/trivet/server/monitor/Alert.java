package io.trivet.server.monitor;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An active alert.
 *
 * @param name of its rule in {@code conf/alerts.yaml}
 * @param isFiring whether it has lasted as long as its rule demands; until then, Prometheus calls it pending
 * @param since when this node first saw it
 * @param member the id of the node that it is about; null if it is about the whole cluster
 * @param title the heading of the section in {@code docs/troubleshooting.md} that says what to do
 * @param section the anchor of that section
 */
public record Alert(
        String name,
        Severity severity,
        boolean isFiring,
        Instant since,
        @Nullable String member,
        String title,
        String section,
        String summary) {

    /** The most severe comes first. */
    public enum Severity {
        CRITICAL,
        WARNING
    }
}
