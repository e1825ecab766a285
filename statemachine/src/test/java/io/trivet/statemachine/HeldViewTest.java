package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.ListResult.Found;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeldViewTest {
    private static final ListRequest ALL =
            new ListRequest(KeyRange.ALL, 1, false, Detail.RECORD, Folding.NONE, 10, 1_000);

    @TempDir
    private Path folder;

    private static List<String> values(ListResult result) {
        return assertInstanceOf(ListResult.Page.class, result).entries().stream()
                .map(one -> ((Found) one).fields())
                .map(one -> new String(one.bytes(), one.valueStart(), one.valueLength(), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void when_thePastIsCompacted_then_aViewThatIsHeldStillHasIt() {
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            store.apply(List.of(entry(1, put("a", "old"))));
            HeldView view = store.hold();
            store.apply(
                    List.of(entry(2, put("a", "new")), entry(3, put("b", "new")), entry(4, new Command.Compact(3))));
            assertInstanceOf(ListResult.Compacted.class, store.view(now -> now.list(ALL)));
            assertEquals(List.of("old"), values(view.list(ALL)));
            view.close();
            assertInstanceOf(ListResult.Compacted.class, view.list(ALL));
        }
    }

    @Test
    void when_theStoreIsReplacedOrClosed_then_itsViewsEndBefore() {
        HeldView last;
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            store.apply(List.of(entry(1, put("a", "old"))));
            Path checkpoint = folder.resolve("checkpoint");
            store.checkpoint(checkpoint);
            CheckpointManifest.write(checkpoint, "0.1.0", Instant.EPOCH);
            try (HeldView view = store.hold()) {
                store.replaceWith(checkpoint);
                assertEquals(List.of("old"), values(view.list(ALL)));
            }
            last = store.hold();
        }
        last.close();
    }
}
