package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.takeover.Sites;
import io.trivet.torture.takeover.TakeoverRun;
import io.trivet.torture.workload.Seed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three voters are lost under load, and the takeover of the third is killed once. Clients of etcd know all three. */
@Tag("release:takeover")
class EtcdctlTakeoverIT {
    private static final String TTL = "600";
    private static final String COMPACTED = "required revision has been compacted";

    private final List<Etcdctl> clients = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void when_theLastNodeTakesOver_then_aWatchIsCompacted_andLeasesAndLocksGoOn() throws IOException {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        Path parent = Path.of("target", "it");
        String name = "takeover-one-site";
        long seed = Seed.announce("EtcdctlTakeoverIT").value();
        try (Sites sites = Sites.one(parent, nodes -> ClusterSpec.of(name, nodes))) {
            sites.complete();
            URI last = sites.survivors().get(0).http();
            String endpoints = ClientAccess.to(sites.cluster()).endpoints();
            Etcdctl watch = start(endpoints, "watch", "session", "--rev=1");
            Etcdctl holder = start(endpoints, "lock", "--ttl=" + TTL, "printer");
            String lease = Etcd.etcdctl(last, "lease", "grant", TTL).split(" ", -1)[1];
            Etcd.etcdctl(last, "put", "session", "here", "--lease=" + lease);
            Poll.until("the lock is held", () -> !holder.output().isEmpty());
            Poll.until("the watch has told of the put", () -> !watch.output().isEmpty());

            TakeoverRun run = new TakeoverRun(sites, Duration.ZERO, seed, 1, Clusters.PATIENCE, parent.resolve(name));
            run.loseAndTakeOver(node -> sites.takeOver(node).checked());
            assertEquals(List.of(), run.check());

            Poll.until("the watch has ended", () -> !watch.runs());
            // etcdctl asks for a leader, so it ends for that reason if the takeover is slow.
            assertTrue(watch.errors().contains(COMPACTED) || watch.errors().contains("no leader"), watch::errors);
            ClusterView view = Poll.untilPresent(
                    "the node answers",
                    Clusters.PATIENCE,
                    sites.survivors().get(0).client()::cluster);
            Etcdctl resumed = start(
                    endpoints, "watch", "session", "--rev=" + (view.takeover().revision() + 1));
            Poll.until("the watch from the next revision has ended", () -> !resumed.runs());
            assertTrue(resumed.errors().contains(COMPACTED), resumed::errors);

            assertEquals("session\nhere\n", Etcd.etcdctl(last, "get", "session"));
            assertTrue(
                    Etcd.etcdctl(last, "lease", "keep-alive", "--once", lease).matches("(?s).*TTL\\((600|59\\d)\\).*"));
            Etcd.etcdctl(last, "lease", "revoke", lease);
            assertEquals("", Etcd.etcdctl(last, "get", "session"));

            Etcdctl next = start(endpoints, "lock", "printer");
            Poll.until("the next client waits for the lock", () -> inLine(last).size() == 2);
            assertEquals(holder.output().strip(), inLine(last).get(0));
            assertEquals("", next.output());
            holder.process().destroy(); // it releases the lock
            Poll.until("the next client has the lock", () -> !next.output().isEmpty());
        } finally {
            clients.forEach(Etcdctl::kill9);
        }
    }

    private static List<String> inLine(URI node) {
        return Etcd.etcdctl(node, "get", "--prefix", "printer/", "--keys-only", "--sort-by=CREATE")
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    private Etcdctl start(String endpoints, String... command) throws IOException {
        Etcdctl client = Etcdctl.start(folder, endpoints, command);
        clients.add(client);
        return client;
    }
}
