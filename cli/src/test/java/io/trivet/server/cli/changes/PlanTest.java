package io.trivet.server.cli.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, 100000, limits.max_operations",
        "0, 1048575, 8, limits.max_transaction",
        "1048576, 0, 64, 64.0 MiB"
    })
    void when_noNodeCouldAcceptIt_then_itStopsGrowing(int oldBytes, int newBytes, int fitting, String limit) {
        Change change = new Change(
                "k", new Entry("k", new byte[oldBytes], "", false), new Entry("k", new byte[newBytes], "", false));
        Plan plan = new Plan();
        for (int i = 0; i < fitting; i++) {
            plan.add(change);
        }
        assertEquals("0 added, " + fitting + " changed, 0 deleted", plan.summary());

        String message =
                assertThrows(RefusedException.class, () -> plan.add(change)).getMessage();
        assertTrue(message.contains(limit), message);
    }
}
