package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReclaimTest {
    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 20_000;

    @TempDir
    private Path folder;

    private long index;

    /** RocksDB compacts when something is written, but here nothing is any more. */
    @Test
    @Tag("release:store")
    void when_nearlyAllIsDeleted_then_theStoreGivesBackItsSpace() {
        Random random = new Random(1);
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            for (int i = 0; i < KEYS; i++) {
                byte[] value = new byte[VALUE_BYTES]; // does not compress
                random.nextBytes(value);
                apply(store, new Command.Put(TestLog.key("key" + i), value, "", Condition.ALWAYS));
            }
            for (int i = 1; i < KEYS; i++) {
                apply(store, new Command.Delete(TestLog.key("key" + i), Condition.ALWAYS));
            }
            apply(store, new Command.Compact(store.revision()));
            store.flush();
            long before = store.figures().tableBytes();
            assertTrue(before > KEYS * VALUE_BYTES / 2, "taken: " + before);
            for (int i = 0; i < 20; i++) {
                store.reclaim();
            }
            long after = store.figures().tableBytes();
            assertTrue(after < KEYS * VALUE_BYTES / 20, "taken: " + after);
            assertEquals(1, store.view(StoreView::audit).keys());
        }
    }

    private void apply(Store store, Command command) {
        store.apply(List.of(TestLog.entry(++index, command)));
    }
}
