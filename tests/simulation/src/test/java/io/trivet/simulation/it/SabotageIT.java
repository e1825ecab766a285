package io.trivet.simulation.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.Tool;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The simulation notices services that are wrong. */
@Tag("release:sabotage-simulation")
class SabotageIT {
    private static final int VIOLATION = 1;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "any-token",
                "departed-holders",
                "extended-leases",
                "fast-clock",
                "forgetful-nodes",
                "forgotten-outcomes",
                "list-mixes-revisions",
                "lost-events",
                "old-leader-reads",
                "reads-without-barrier",
                "sent-twice",
                "transaction-in-halves",
                "unknown-as-not-applied",
                "unrenewed-leases"
            })
    void when_theServicesAreSabotaged_then_aRunFails(String sabotage) {
        Tool simulation = Tool.project(LIMIT, "tests/torture/sabotage", "--simulate", sabotage, "--from", "1");
        assertEquals(VIOLATION, simulation.exitCode(), simulation::toString);
    }
}
