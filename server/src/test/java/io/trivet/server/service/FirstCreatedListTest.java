package io.trivet.server.service;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What each client of one of etcd's locks reads. */
class FirstCreatedListTest {
    private static final RangeFilter NEWEST =
            new RangeFilter(1, Order.DESCENDING, Target.CREATE, 0, 0, 0, 0, true, false);
    private static final ReadOptions LOCAL = new ReadOptions(Consistency.STALE, null, 0, 0, Duration.ofMinutes(1));

    @Test
    void when_aQueueHasManyPages_then_itsLastKeyTakesOneRead(@TempDir Path directory) {
        try (Store store =
                Store.open(directory.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 8 << 20))) {
            AppliedLog log = new AppliedLog(store);
            log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
            log.apply(List.of(puts(0, 3_500)));
            log.apply(List.of(puts(3_500, 3_501)));
            try (ListService lists =
                    new ListService(SystemScheduler.INSTANCE, log.access(SystemScheduler.INSTANCE, 1), store, 1)) {
                long before = store.reads();

                ListService.Selected last = lists.select(
                                KeyRange.ofPrefix(bytes("lock/")), NEWEST, LOCAL, Runnable::run)
                        .join();

                assertArrayEquals(bytes("lock/3500"), last.items().getFirst().key());
                assertEquals(before + 1, store.reads());
            }
        }
    }

    private static Command puts(int from, int to) {
        List<Operation> puts = IntStream.range(from, to)
                .<Operation>mapToObj(i -> new Operation.Put(bytes("lock/" + i), new byte[0], "", Lifetime.FOREVER))
                .toList();
        return new Command.Transaction(List.of(), puts, List.of());
    }
}
