package io.trivet.server.service.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.Quota;
import io.trivet.statemachine.command.KeyRange;
import org.junit.jupiter.api.Test;

class WatchQuotaTest {
    private static final WatchedKeys SHORT = WatchedKeys.of(KeyRange.ofKey(new byte[1]));
    private static final WatchedKeys LONG = WatchedKeys.of(KeyRange.ofKey(new byte[4096]));

    private final Quota memory = new Quota(400_000 * 8 / 7);
    private final Watcher owning = new Watcher(() -> true, true, memory);
    private final Watcher sharing = new Watcher(() -> true, false, memory);
    private final WatchQuota quota = new WatchQuota(100, 10);

    private int fill(WatchedKeys keys, Watcher watcher) {
        int taken = 0;
        try {
            for (; taken < 1_000; taken++) {
                quota.take(keys, watcher);
            }
        } catch (FailureException full) {
            quota.release(keys, watcher);
            quota.take(keys, watcher);
            assertThrows(FailureException.class, () -> quota.take(keys, watcher));
        }
        return taken;
    }

    @Test
    void onlyWatchesWithAConnectionOfTheirOwnCountForTheConnections() {
        assertEquals(9, fill(SHORT, owning));
        assertEquals(91, fill(SHORT, sharing));
    }

    @Test
    void longKeysFillTheMemoryFirst() {
        assertEquals(22, fill(LONG, sharing));
    }
}
