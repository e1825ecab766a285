package io.trivet.bench.etcd;

import static io.trivet.bench.etcd.Clients.outcome;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Channel;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.failover.Failure;
import io.trivet.etcd.StatusResponse;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Own;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While a member is in trouble, clients of a cluster see what those of etcd see. */
@Tag("release:etcd")
class EtcdTroubleIT {

    private static final Path FOLDER = Path.of("target", "it", "trouble");

    @AutoClose
    private static FailingCluster etcd;

    @AutoClose
    private static TrivetCluster trivet;

    @BeforeAll
    static void start() {
        assumeTrue(EtcdCluster.installed(), "etcd and etcdctl are not on the path");
        etcd = EtcdCluster.startApart(FOLDER);
        trivet = TrivetCluster.startApart(FOLDER);
    }

    @Test
    void when_aFollowerRestarts_then_clientsSeeTheSame() {
        compare(Failure.STOP, false);
    }

    @Test
    void when_theLeaderIsKilled_then_clientsSeeTheSame() {
        compare(Failure.CRASH, true);
    }

    @Test
    void when_theLeaderStandsStill_then_clientsSeeTheSame() {
        compare(Failure.HANG, true);
    }

    @Test
    void when_aFollowerIsCutOff_then_clientsSeeTheSame() {
        Own.NETWORK.missing().ifPresent(reason -> assumeTrue(false, reason));
        compare(Failure.CUT, false);
    }

    @Test
    void when_twoMembersLoseTheirPower_then_theLastOneAnswersSerializableReads() {
        CompletableFuture<Void> ofEtcd = CompletableFuture.runAsync(() -> losePower(etcd));
        losePower(trivet);
        ofEtcd.join();
    }

    /** Processes that stand still are as silent as machines without power. Then the machines are back, without them. */
    private static void losePower(FailingCluster cluster) {
        try (Clients clients = new Clients(cluster.endpoints())) {
            awaitAll(clients);
            List.of(1, 2).forEach(member -> Failure.HANG.strike(cluster, member));
            try {
                long noticed = System.nanoTime() + Duration.ofSeconds(5).toNanos();
                Poll.until("the member has had time to notice", () -> {
                    assertNotEquals("OK", outcome(clients.member(0), "Range", "key: 'a'", 1));
                    return System.nanoTime() > noticed;
                });
                requireSerializableReads(cluster, 0);
            } finally {
                List.of(1, 2).forEach(member -> Failure.CRASH.strike(cluster, member));
            }
            try {
                requireSerializableReads(cluster, 0);
                Poll.until(
                        "a watch begins",
                        () -> outcome(clients.member(0), "Watch", "create_request { key: 'a' }", 5)
                                .equals("OK"));
            } finally {
                List.of(1, 2).forEach(cluster::start);
            }
            awaitAll(clients);
        }
    }

    /** A member of etcd hears its leader over connections that it opens itself, so it would lose its leader. */
    @Test
    void when_aFollowerHearsItsLeaderButIsNotHeard_then_itsClientsGoToTheOthers() {
        Own.NETWORK.missing().ifPresent(reason -> assumeTrue(false, reason));
        try (Clients clients = new Clients(trivet.endpoints())) {
            awaitAll(clients);
            StatusResponse first = (StatusResponse) Clients.call(clients.member(0), "Status", "");
            int follower = first.getLeader() == first.getHeader().getMemberId() ? 1 : 0;
            Clients.call(clients.all(), "Put", "key: 'a'");
            trivet.mute(follower);
            try {
                Poll.until("no call fails for as long as a client takes to connect twice", () -> allSucceed(clients));
                requireSerializableReads(trivet, follower);
            } finally {
                trivet.reconnect();
            }
            awaitAll(clients);
        }
    }

    private static boolean allSucceed(Clients clients) {
        long end = System.nanoTime() + Duration.ofSeconds(2).toNanos();
        for (int i = 0; i < 10 || System.nanoTime() < end; i++) {
            String call = i % 2 == 0 ? "Put" : "Range";
            if (!outcome(clients.all(), call, "key: 'a'", 2).equals("OK")) {
                return false;
            }
        }
        return true;
    }

    private static void requireSerializableReads(FailingCluster cluster, int member) {
        try (Clients newcomer = new Clients(cluster.endpoints())) {
            assertEquals("OK", Clients.outcome(newcomer.member(member), "Range", "key: 'a' serializable: true"));
            assertEquals("OK", Clients.outcome(newcomer.member(member), "Status", ""));
        }
    }

    private static void awaitAll(Clients clients) {
        for (int member = 0; member < 3; member++) {
            Channel client = clients.member(member);
            Poll.until(
                    "a member serves",
                    () -> Clients.outcome(client, "Range", "key: 'a'").equals("OK"));
        }
    }

    private static void compare(Failure failure, boolean ofLeader) {
        CompletableFuture<String> expected = CompletableFuture.supplyAsync(() -> seen(etcd, failure, ofLeader));
        String actual = seen(trivet, failure, ofLeader);
        assertEquals(etcdMissedNone(expected.join()), actual);
    }

    /** On a busy machine a watch of etcd 3.4 may miss a write that comes right behind it. */
    private static String etcdMissedNone(String seen) {
        return seen.replaceFirst("(that it was told, of (\\d+): )\\d+", "$1$2");
    }

    private static String seen(FailingCluster cluster, Failure failure, boolean ofLeader) {
        try (Trouble trouble = new Trouble(cluster, ofLeader)) {
            return trouble.seen(failure);
        }
    }
}
