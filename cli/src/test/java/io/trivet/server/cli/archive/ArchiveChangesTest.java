package io.trivet.server.cli.archive;

import static io.trivet.server.archive.replay.PlayedHistory.bytes;
import static io.trivet.server.archive.replay.PlayedHistory.corrupt;
import static io.trivet.server.archive.replay.PlayedHistory.put;
import static io.trivet.server.archive.replay.PlayedHistory.time;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.Run;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code archive changes}. */
@Tag("gate:backup")
class ArchiveChangesTest extends WithHistory {
    private static String line(long index, long revision, String type, String key) {
        return time(index) + "\t" + revision + "\t" + type + "\t" + key + "\n";
    }

    @Test
    void when_keysChangeInEveryWay_then_eachChangeHasItsTimeAndRevision() throws Exception {
        history.puts("shop/early");
        history.write(put("shop/a"), put("other"), new Command.GrantLease(7, 1000, "1s"));
        history.write(put("shop/l", new Lifetime.OfLease(7)));
        history.write(new Command.Compact(5));
        history.segment();
        history.write(new Command.Check(false));
        history.write(new Command.Check(false));
        history.write(new Command.Expire(List.of(), List.of(7L)));
        history.write(new Command.Transaction(
                List.of(), List.of(new Operation.DeleteRange(KeyRange.ofPrefix(bytes("shop/")), 100)), List.of()));
        history.write(new Command.Compact(7));
        history.puts("shop/late");
        history.segment();

        Run result = commands.run("changes shop/ --from " + time(3) + " --to " + time(10))
                .expect(0, "extract --revision 2");

        assertEquals(
                line(3, 3, "put", "shop/a")
                        + line(4, 5, "put", "shop/l")
                        + line(8, 6, "expire", "shop/l")
                        + line(9, 7, "delete", "shop/a")
                        + line(9, 7, "delete", "shop/early"),
                result.out());
        assertEquals(history.digest(8), commands.digest("--revision 6"));
    }

    @Test
    void when_aLargeDeletionIsListed_then_allItsKeysHaveOneRevision() throws Exception {
        history.write(new Command.RaiseLevel(Level.NEWEST));
        List<String> keys = IntStream.range(10, 30).mapToObj(i -> "old/" + i).toList();
        history.write(new Command.Transaction(
                List.of(),
                keys.stream()
                        .<Operation>map(key -> new Operation.Put(bytes(key), new byte[200_000], "", Lifetime.FOREVER))
                        .toList(),
                List.of()));
        history.write(new Command.Transaction(
                        List.of(), List.of(new Operation.DeleteRange(KeyRange.ofPrefix(bytes("old/")), 0)), List.of())
                .large(Long.MAX_VALUE));
        history.puts("old/late");
        history.segment();

        assertEquals(
                keys.stream().map(key -> line(4, 3, "delete", key)).collect(Collectors.joining())
                        + line(5, 4, "put", "old/late"),
                commands.run("changes old/ --from " + time(4)).expect(0).out());
    }

    @Test
    void when_keysAreNoPlainText_then_theyStayInOneLine() throws Exception {
        history.puts("a\tb\n\033[2J");
        history.write(new Command.Put(new byte[] {'k', (byte) 0xff}, bytes(""), "", Condition.ALWAYS));
        history.segment();

        assertEquals(
                line(2, 2, "put", "a\\tb\\n\\x1b[2J") + line(3, 3, "put", "k\\xff"),
                commands.run("changes --from " + time(0))
                        .expect(0, "the archive begins at " + end(1))
                        .out());
        assertEquals(
                "{\"time\":\"" + time(3) + "\",\"revision\":3,\"type\":\"put\",\"key_base64\":\"a/8=\"}\n",
                commands.run("changes k --json --from " + time(2)).expect(0).out());
    }

    @Test
    void when_theWindowHasGaps_then_theRestIsListed_andTheCommandFails() throws Exception {
        history.puts("a");
        history.segment();
        history.puts("lost");
        history.base();
        history.puts("corrupt");
        corrupt(history.segment(3, history.point(4)));
        history.base();
        history.puts("b");
        history.segment(4, history.point(5));

        Run result = commands.run("changes --from " + time(2))
                .expect(8, "GAP", "after index 2 is missing", "is corrupt", "2 gaps");

        assertEquals(line(2, 2, "put", "a") + line(5, 5, "put", "b"), result.out());
        commands.run("changes --from " + time(3) + " --to " + time(3)).expect(8, "GAP");
        commands.run("changes --from " + time(2) + " --to " + end(2)).expect(0);
        commands.run("changes --from " + time(5) + " --to " + time(9)).expect(0, "the archive ends at " + end(5));
        commands.run("changes --from " + time(9)).expect(8, "before: --revision 5");
    }

    @Test
    void when_theReaderLeaves_then_nothingMoreIsRead() throws Exception {
        history.puts("a");
        history.segment();
        history.puts("b");
        corrupt(history.segment());

        Run changes = Run.withoutOutput(
                "archive", "changes", commands.archive.toString(), "--from=" + time(2), "--tmp=" + commands.directory);

        assertEquals(new Run(6, "", "trivet: cannot write to standard output\n"), changes);
    }
}
