package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads what the leader of two voters sends to the other, which must acknowledge each entry before it is committed. */
@Tag("gate")
class CommitNoticeClusterTest extends ChangingCluster {
    private static final int HEADER_BYTES = 17;
    private static final int APPEND_ENTRIES = 18;

    /** Writes queue up behind an entry that takes so long. */
    private static final long LATENCY_NANOS = 5_000_000;

    private final List<ByteArrayOutputStream> connections = new CopyOnWriteArrayList<>();

    @Test
    void when_writesQueueUp_then_aFollowerLearnsOfEachCommitWithoutTheNextEntry() throws Exception {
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

            Stream.generate(() -> CompletableFuture.runAsync(() -> write("queued"), OwnThread::run))
                    .limit(8)
                    .toList()
                    .forEach(CompletableFuture::join);

            List<Long> entries = new ArrayList<>();
            List<Long> notices = new ArrayList<>();
            for (AppendEntriesRequest sent : sent()) {
                if (!sent.hasData()) {
                    notices.add(Math.min(sent.getCommittedIndex(), sent.getPrevLogIndex()));
                } else if (sent.getData().toStringUtf8().contains("queued")) {
                    entries.add(sent.getPrevLogIndex());
                }
            }
            assertFalse(entries.isEmpty());
            entries.removeAll(notices);
            assertEquals(List.of(), entries, "only the next entry has told of their commit");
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
