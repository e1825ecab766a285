package io.trivet.statemachine.list;

import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue leaves many deleted keys, more than a page looks at. */
class DeletedKeysTest {
    private static final int DELETED = 45_000;

    @AutoClose
    private Store store;

    private long index;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(8 << 20, 1 << 20, 8 << 20));
    }

    private void apply(List<Command> commands) {
        byte[] entry = ProposalCodec.encode(
                new Proposal(1, commands.stream().map(Write::new).toList()));
        store.apply(List.of(new Entry(++index, 1, ByteBuffer.wrap(entry))));
    }

    private static Command put(String key) {
        return new Command.Put(key(key), new byte[0], "", Condition.ALWAYS);
    }

    @ParameterizedTest
    @Tag("release:store")
    @ValueSource(booleans = {false, true})
    void when_manyKeysWereDeleted_then_aListOfThePastEnds(boolean reverse) {
        apply(List.of(put("a"), put("z")));
        for (int i = 0; i < DELETED; ) {
            List<Command> commands = new ArrayList<>();
            for (int end = i + 1_000; i < end; i++) {
                commands.add(put("job" + i));
                commands.add(new Command.Delete(key("job" + i), Condition.ALWAYS));
            }
            apply(commands);
        }
        long past = store.revision();
        apply(List.of(put("later")));

        ListRequest next = new ListRequest(KeyRange.ALL, past, reverse, Detail.RECORD, Folding.NONE, 10, 1 << 20);
        List<String> found = new ArrayList<>();
        int pages = 0;
        while (true) {
            ListRequest request = next;
            ListResult.Page page = (ListResult.Page) store.view(view -> view.list(request));
            page.entries()
                    .forEach(entry -> found.add(new String(((ListResult.Item) entry).key(), StandardCharsets.UTF_8)));
            assertTrue(++pages < 10, "it goes on for ever");
            if (page.rest() == null) {
                break;
            }
            next = request.rest(page);
        }
        assertEquals(reverse ? List.of("z", "a") : List.of("a", "z"), found);
    }
}
