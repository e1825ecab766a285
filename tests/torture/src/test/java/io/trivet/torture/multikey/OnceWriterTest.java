package io.trivet.torture.multikey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.history.History;
import io.trivet.torture.multikey.Call.Append;
import io.trivet.torture.multikey.Call.Repeat;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Writes to nodes that answer with the next status and the next revision. */
class OnceWriterTest {

    private final Queue<Integer> statuses = new ArrayDeque<>();
    private final List<String> sent = new ArrayList<>();
    private final Queue<Call> calls = new ArrayDeque<>();
    private final History complaints = new History();
    private final List<Node> nodes = Stream.of("a", "b", "c")
            .map(name -> new Node(name, new KvClient(HttpClient.newHttpClient(), URI.create("http://" + name))))
            .toList();
    private final OnceWriter writer = new OnceWriter(new Session(7, nodes, calls, complaints));
    private long revision;

    private CompletableFuture<Reply> send(KvClient client, String key) {
        nodes.stream().filter(node -> node.client() == client).forEach(node -> sent.add(node + " " + key));
        int status = statuses.isEmpty() ? 200 : statuses.remove();
        return CompletableFuture.completedFuture(
                new Reply.Response(status, new byte[0], 0, ++revision, -1, null, null));
    }

    private void write() {
        writer.write(this::send, answer -> new Append("queue/", "value"));
    }

    @Test
    void when_aWriteIsNotAnswered_then_theNextNodeGetsItWithTheSameKey() {
        write();
        sent.clear();
        statuses.addAll(List.of(504, 503, 201));
        write();
        assertEquals(List.of("a 7-1", "b 7-1", "c 7-1"), sent);
        assertEquals(5, calls.stream().mapToLong(Call::revision).max().orElseThrow());
    }

    @Test
    void when_aWriteIsRepeated_then_bothAnswersAreRecorded() {
        write();
        assertEquals(List.of("b 7-0", "a 7-0"), sent, "the first goes through two nodes");
        writer.repeat(12);
        assertEquals("a 7-0", sent.get(2));
        assertEquals(
                List.of(Append.class, Repeat.class, Repeat.class),
                calls.stream().map(call -> call.action().getClass()).toList());
        assertEquals(
                2,
                Replay.check(calls).stream()
                        .filter(violation -> violation.startsWith("a repeated write"))
                        .count());
    }

    @Test
    void when_aRepeatIsRefused_then_itIsReported() {
        write();
        statuses.add(422);
        writer.repeat(0);
        assertEquals(1, complaints.complaints().size());
    }
}
