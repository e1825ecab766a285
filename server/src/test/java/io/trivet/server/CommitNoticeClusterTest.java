package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads what the leader of two voters sends to the other, which must acknowledge each entry before it is committed. */
@Tag("gate")
class CommitNoticeClusterTest extends ChangingCluster {
    private static final int HEADER_BYTES = 17;
    private static final int APPEND_ENTRIES = 18;

    /** With this delay, the clients' writes overlap. */
    private static final long LATENCY_NANOS = 5_000_000;

    private final List<ByteArrayOutputStream> connections = new CopyOnWriteArrayList<>();

    @Test
    void when_writesOverlap_then_aFollowerLearnsOfEachCommitWithoutTheNextEntry() throws Exception {
        assumeTrue(config("a", "a").raft().tls() == null, "the messages must be readable");
        settings.add("raft.election_timeout=30s");
        startAll("a");
        Address own = address("b");
        try (Relay relay = new Relay(List.of(own.raftPort()), this::newConnection)) {
            move("b", "127.0.0.1:" + relay.port(), own.http());
            settings.add("raft.listen=" + own.raft());
            start("b", "a", "b");
            await(() -> readyz("b").text().contains("waits to be added"));
            assertAdded("a", "b");
            await(() -> observe("a", "b", false).status() < 300);
            awaitReady("b");
            write("first");

            List<String> clients =
                    IntStream.range(0, 8).mapToObj(i -> "client" + i).toList();
            clients.stream()
                    .map(client -> CompletableFuture.runAsync(() -> write(client), OwnThread::run))
                    .toList()
                    .forEach(CompletableFuture::join);

            // A client's write is committed before it sends the next.
            Map<String, Long> lastWrites = new HashMap<>();
            long noticed = 0;
            for (AppendEntriesRequest sent : sent()) {
                if (!sent.hasData()) {
                    noticed = Math.max(noticed, Math.min(sent.getCommittedIndex(), sent.getPrevLogIndex()));
                }
                for (int i = 0, at = 0; i < sent.getEntriesCount(); i++) {
                    int end = at + (int) sent.getEntries(i).getDataLen();
                    String entry = sent.getData().substring(at, end).toStringUtf8();
                    at = end;
                    for (String client :
                            clients.stream().filter(entry::contains).toList()) {
                        Long previous = lastWrites.put(client, sent.getPrevLogIndex() + i + 1);
                        assertTrue(previous == null || previous <= noticed, "no notice has come for " + previous);
                    }
                }
            }
            assertEquals(Set.copyOf(clients), lastWrites.keySet());
        }
    }

    private ByteArrayOutputStream newConnection() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] sent, int offset, int length) {
                LockSupport.parkNanos(LATENCY_NANOS);
                super.write(sent, offset, length);
            }
        };
        connections.add(bytes);
        return bytes;
    }

    private void write(String value) {
        for (int i = 0; i < 10; i++) {
            assertDoesNotThrow(() -> decided(() -> put("a", "k", value)));
        }
    }

    private List<AppendEntriesRequest> sent() throws IOException {
        List<AppendEntriesRequest> requests = new ArrayList<>();
        for (ByteArrayOutputStream connection : connections) {
            ByteBuffer frames = ByteBuffer.wrap(connection.toByteArray());
            for (int at = 0; at + HEADER_BYTES <= frames.limit(); ) {
                int type = frames.get(at + Long.BYTES);
                int length = frames.getInt(at + Long.BYTES + 1);
                at += HEADER_BYTES + length;
                if (type == APPEND_ENTRIES && at <= frames.limit()) {
                    requests.add(AppendEntriesRequest.parseFrom(frames.slice(at - length, length)));
                }
            }
        }
        return requests;
    }
}
