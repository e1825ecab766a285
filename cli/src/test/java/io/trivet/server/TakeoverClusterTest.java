package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.Permission;
import io.trivet.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/trivet takeover} with three real nodes. */
@Tag("release:takeover")
class TakeoverClusterTest {
    private static final String ROOT = "the-root-token-of-this-test-0123456789";

    @TempDir
    private Path folder;

    private TestCluster cluster;
    private TrivetClient client;

    private void start(String... settings) throws Exception {
        cluster = new TestCluster(folder, ROOT, settings);
        client = TrivetClient.builder(endpoint()).token(ROOT).build();
        Files.writeString(folder.resolve("root"), ROOT);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void when_votesMoveAsPlanned_then_noWriteIsLost_alsoWithTwoCommandsAndAVoterThatIsDown() throws Exception {
        start();
        Files.writeString(
                folder.resolve("reader"),
                client.createToken("reader", Permission.readPrefix("")).secret());
        Run forbidden = takeover("reader", "--planned --voters n0");
        assertTrue(forbidden.err().matches("trivet: no takeover: .*operate.*\n"), forbidden::toString);
        assertEquals(
                new Run(9, "", "trivet: no takeover: there is no member n7\n"),
                takeover("root", "--planned --voters n0,n7"));
        assertEquals(List.of("n0", "n1", "n2"), voters());

        AtomicBoolean isMoved = new AtomicBoolean();
        CompletableFuture<Integer> writes = CompletableFuture.supplyAsync(() -> write(isMoved), OwnThread::run);
        CompletableFuture<Run> second =
                CompletableFuture.supplyAsync(() -> takeover("root", "--planned --voters n0"), OwnThread::run);
        for (Run ended : List.of(takeover("root", "--planned --voters n0"), second.join())) {
            assertTrue(ended.out().endsWith("the voters are n0, and n0 leads\n"), ended::toString);
        }

        client.addMember("down", "127.0.0.1:" + FreePorts.one(), "127.0.0.1:" + FreePorts.one());
        Run moved = takeover("root", "--planned --yes --voters n2,n1");
        assertEquals(new Run(0, """
                down is an observer now
                n1 votes now
                n2 votes now
                n1 leads now
                n0 is an observer now
                done: the voters are n2, n1, and n1 leads
                """, ""), moved);
        isMoved.set(true);
        assertEquals((long) writes.join(), client.get("count").orElseThrow().version());
        assertEquals(List.of("n1", "n2"), voters());
        assertEquals(
                new Run(0, "nothing to do: the voters are n1, n2, and n1 leads\n", ""),
                takeover("root", "--planned --voters n1,n2"));
    }

    @Test
    void when_theMajorityIsLost_then_twoCommandsAtOnceEndAlike_andTheLastMemberServes() throws Exception {
        start("raft.election_timeout=1s");
        client.put("k", "kept");
        Run early = takeover("root", "--yes --lost n0,n1");
        assertTrue(early.code() == 9 && early.err().contains("a quorum of the voters responds"), early::toString);
        assertEquals("kept", client.get("k").orElseThrow().text()); // n2 has applied it
        cluster.stop(0);
        cluster.stop(1);

        CompletableFuture<Run> second =
                CompletableFuture.supplyAsync(() -> takeover("root", "--yes --lost n1,n0"), OwnThread::run);
        for (Run ended : List.of(takeover("root", "--yes --lost n0,n1"), second.join())) {
            ended.succeeds("Left out:           n0, n1\n");
        }
        assertEquals(200, cluster.ask(2, "GET", "/readyz", "").status());
        assertEquals("kept", client.get("k").orElseThrow().text());
        assertEquals(List.of("n2"), voters());
    }

    private int write(AtomicBoolean isMoved) {
        int count = 0;
        do {
            client.put("count", String.valueOf(++count));
        } while (!isMoved.get());
        return count;
    }

    private List<String> voters() {
        return client.status().members().stream()
                .filter(member -> !member.observer())
                .map(Member::id)
                .toList();
    }

    private String endpoint() {
        return TestTls.SCHEME + "://127.0.0.1:" + cluster.port(2);
    }

    private Run takeover(String token, String options) {
        return TakeoverCommandTest.run(
                "", "takeover " + options + " --endpoint " + endpoint() + " --token-file " + folder.resolve(token));
    }
}
