package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewalTimeTest {
    @Test
    void when_aTtlHasPassedSinceItsArrival_then_aRenewalIsOfNoUse() {
        ManualScheduler clock = new ManualScheduler();
        CompletableFuture<Long> ttl = new CompletableFuture<>();
        RenewalTime time = new RenewalTime(clock, () -> ttl);
        clock.advance(Duration.ofSeconds(5));
        assertTrue(time.remains(), "the TTL is being read");

        ttl.complete(30_000L);
        clock.advance(Duration.ofMillis(24_999));
        assertTrue(time.remains());
        clock.advance(Duration.ofMillis(1));
        assertFalse(time.remains());
    }

    @Test
    void when_theTtlIsRead_then_itIsThatWhichTheRenewalGives(@TempDir Path folder) {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            AppliedLog log = new AppliedLog(store);
            byte[] key = {1};
            log.now = 1;
            log.apply(List.of(
                    new Command.GrantLease(7, 30_000, "30s"),
                    new Command.Put(key, key, "", Condition.ALWAYS, new Lifetime.Ttl(9_000))));

            assertEquals(30_000, RenewalTime.ttlMillis(new Command.RenewLease(7), store));
            assertEquals(Long.MAX_VALUE, RenewalTime.ttlMillis(new Command.RenewLease(8), store));
            assertEquals(9_000, RenewalTime.ttlMillis(new Command.RenewLock(key, 1, 0, ""), store));
            assertEquals(4_000, RenewalTime.ttlMillis(new Command.RenewLock(key, 1, 4_000, "4s"), store));
        }
    }
}
