package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.admin.LogPage;
import io.trivet.client.http.LogPageParser;
import io.trivet.server.RawHttp.Answer;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An archiver follows the log through changes of the cluster. */
class LogClusterTest extends ChangingCluster {
    private final List<Command> commands = new ArrayList<>();
    private LogPage.Previous previous;
    private long last;

    private LogPage page(String node, String query) throws Exception {
        Answer answer = decided(() -> get(node, "/v1/log" + query));
        assertEquals(200, answer.status(), answer::text);
        return LogPageParser.parse(answer.body());
    }

    private LogPage begin(String node) throws Exception {
        LogPage page = page(node, "");
        previous = page.previous();
        last = page.last();
        return page;
    }

    /** Reads the next page, which must continue the one before, whichever node that came from. */
    private LogPage follow(String node) throws Exception {
        LogPage page = page(node, "?after=" + last);
        assertEquals(previous, page.previous());
        for (LogPage.Entry entry : page.entries()) {
            previous = new LogPage.Previous(entry.index(), entry.term(), ProposalCodec.wallMillis(entry.writes()));
            ProposalCodec.decode(entry.writes()).writes().stream()
                    .map(Write::command)
                    .forEach(commands::add);
        }
        last = Math.max(last, page.last());
        return page;
    }

    private void writeAndFollow(String writer, String reader, String key) throws Exception {
        await(() -> put(writer, key, "v").status() < 300);
        follow(reader);
        assertTrue(commands.stream()
                .anyMatch(command -> command instanceof Command.Put put
                        && key.equals(new String(put.key(), StandardCharsets.UTF_8))));
    }

    @Test
    @Tag("gate:backup")
    void when_membersComeAndGo_then_anyOfThemContinuesTheLog_andAStalePageNeedsNoQuorum() throws Exception {
        List<String> voters = new ArrayList<>(List.of("a", "b", "c"));
        startAll("a", "b", "c");
        startObserver("o", "a", "b", "c");
        String incarnation = begin("o").incarnation();
        for (int i = 0; i < 40; i++) {
            writeAndFollow(voters.get(i % 3), List.of("a", "b", "c", "o").get(i % 4), "k" + i);
        }
        String leader = await(() -> leader("a"), voters::contains);
        voters.remove(leader);
        stop(leader);
        writeAndFollow(voters.get(0), "o", "elected");
        writeAndFollow(voters.get(0), voters.get(1), "later");

        stop(voters.get(0));
        String left = voters.get(1);
        assertTrue(get(left, "/v1/log?timeout=300ms").status() >= 503);
        assertEquals(incarnation, page(left, "?consistency=stale&after=0").incarnation());
        String report = "{\"incarnation\":\"" + incarnation + "\",\"age\":\"1s\"}";
        assertEquals(204, send("PUT", left, "/v1/archive", report).status());
        await(() -> get("o", "/v1/cluster").text().contains("\"archive\":{\"complete\":\""));
    }

    @Test
    @Tag("gate:backup")
    void when_theLogIsCompacted_then_oldIndexesAreGone_alsoOnAMemberThatGetsASnapshot() throws Exception {
        snapshotLogEntries = 20;
        startAll("a");
        long old = begin("a").last();
        cutLog("a");
        await(() -> put("a", "k", "v").status() < 300
                && get("a", "/v1/log?after=" + old).status() == 410);

        startObserver("o", "a");
        assertEquals("410 compacted", told(decided(() -> get("o", "/v1/log?after=" + old))));
        assertNotNull(begin("o").previous());
        writeAndFollow("a", "a", "new");
    }

    @Test
    @Tag("gate")
    void when_anObserverTakesOver_then_theNewIncarnationBeginsWithThatEntry() throws Exception {
        startAll("a");
        startObserver("o", "a");
        String before = begin("o").incarnation();
        writeAndFollow("a", "o", "k");
        stop("a");

        await(() -> post("o", "/v1/cluster/takeover", "{\"lost\":[\"a\"]}").status() == 200);
        LogPage first = await(
                () -> page("o", "?consistency=stale"),
                page -> !page.incarnation().equals(before));

        assertTrue(first.revision() > 1_000_000_000);
        assertNotEquals(before, follow("o").incarnation());
        assertTrue(commands.stream().anyMatch(Command.TakeOver.class::isInstance));
    }
}
