package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.statemachine.disk.Disk;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet init}. The nodes advertise addresses of a network, as behind a proxy, and listen on loopback. */
@Tag("gate:raft")
class InitCommandTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @AutoClose
    private final EmbeddedCluster cluster =
            new EmbeddedCluster("test", id -> directory.resolve(id), FreePorts::one, Host.DEFAULT);

    private final List<String> settings = new ArrayList<>();

    @BeforeEach
    void advertiseANetwork() {
        for (String id : IDS) {
            Member member = cluster.member(id);
            cluster.move(new Member(
                    id, member.raft(), new Address("192.0.2.1", member.http().port())));
        }
    }

    private String listener(String id) {
        return "127.0.0.1:" + cluster.member(id).http().port();
    }

    private void start(String... ids) {
        for (String id : ids) {
            List<String> own = Stream.concat(settings.stream(), Stream.of("http.listen=" + listener(id)))
                    .toList();
            cluster.start(cluster.configure(id, IDS, own));
        }
    }

    private Run at(String id, String... arguments) {
        return trivet(Stream.concat(Stream.of(arguments), Stream.of("--endpoint", listener(id)))
                .toArray(String[]::new));
    }

    private void awaitReason(String id, String words) {
        cluster.await(words, () -> cluster.nodes().get(id).readiness().reason().contains(words));
    }

    private void loseAllDisks() throws IOException {
        cluster.close();
        for (String id : IDS) {
            Disk.deleteTree(directory.resolve(id));
        }
        start("n1", "n2", "n3");
        IDS.forEach(id -> awaitReason(id, "waits for trivet init"));
    }

    @Test
    void when_allDisksAreLost_then_onlyInitFormsAnotherCluster() throws Exception {
        start("n1", "n2", "n3");
        IDS.forEach(id -> awaitReason(id, "waits for trivet init"));
        at("n3", "init").succeeds("formed the cluster test; n");
        at("n1", "put", "k", "kept").succeeds();
        at("n3", "init").succeeds("the cluster test exists already");

        cluster.close();
        start("n1", "n2", "n3");
        at("n2", "init").succeeds("the cluster test exists already");
        cluster.awaitReady();
        at("n2", "get", "k").succeeds("kept");

        loseAllDisks();
        at("n1", "init").succeeds("formed the cluster test");
        at("n2", "get", "k").fails(1);
    }

    @Test
    void when_oneMemberStillHasItsData_then_initFormsNothing() throws Exception {
        start("n1", "n2", "n3");
        at("n1", "init").succeeds("formed");
        cluster.close();
        Disk.deleteTree(directory.resolve("n1"));
        Disk.deleteTree(directory.resolve("n2"));

        start("n1", "n2");
        awaitReason("n1", "waits for n3");
        at("n1", "init", "--wait=1s").fails(9, "no cluster has formed in 1s: n1 waits for n3");
        start("n3");
        at("n1", "init").succeeds("exists already");
        awaitReason("n1", "waits for a quorum");
        awaitReason("n2", "waits for a quorum");
    }

    @Test
    void when_nodesThatHaveWaitedAreRestored_then_theyNeedNeitherMoveAsideNorInit() throws Exception {
        String backup = directory.resolve("backup").toString();
        start("n1", "n2", "n3");
        at("n1", "init").succeeds("formed");
        at("n1", "put", "k", "kept").succeeds();
        at("n1", "snapshot", "save", backup).succeeds();
        loseAllDisks();

        cluster.close();
        for (String id : IDS) {
            trivet("restore", backup, "--config", cluster.configFile(id).toString())
                    .succeeds();
        }
        start("n1", "n2", "n3");
        cluster.awaitReady();
        at("n2", "get", "k").succeeds("kept");
    }

    @Test
    void when_theNodesStartLater_then_initWaitsForThem() throws Exception {
        FutureTask<Run> init = new FutureTask<>(() -> at("n2", "init"));
        new Thread(init, "init").start();
        start("n2");
        awaitReason("n2", "a cluster is formed by all its members");
        start("n1", "n3");
        init.get().succeeds("formed the cluster test");
    }

    @Test
    void when_theFirstEndpointIsAnObserver_then_aVoterGetsTheOrder() throws Exception {
        start("n1", "n2", "n3");
        cluster.configure("far", List.of("far", "n1", "n2", "n3"), List.of());
        Path far = cluster.configFile("far");
        Files.writeString(far, Files.readString(far).replace("{id: 'far',", "{id: 'far', observer: true,"));
        cluster.start(ConfigLoader.load(far, List.of()));
        awaitReason("far", "waits for the voters");
        IDS.forEach(id -> awaitReason(id, "waits for trivet init"));

        at("n1", "init", "--wait=20s", "--endpoint", listener("far")).succeeds("formed the cluster test");
    }

    @Test
    void when_theNodesHaveARootToken_then_initNeedsIt() throws Exception {
        Path root = Files.writeString(directory.resolve("root"), "the-root-token-of-this-test");
        Path wrong = Files.writeString(directory.resolve("wrong"), "another-token-of-this-test");
        settings.add("auth.root_token_file=" + root);
        start("n1", "n2", "n3");
        IDS.forEach(id -> awaitReason(id, "waits for trivet init"));

        at("n1", "init").fails(9, "--token-file");
        at("n1", "init", "--token-file=" + wrong).fails(9, "the token is not known");
        assertFalse(cluster.nodes().get("n1").started().isDone());
        at("n1", "init", "--token-file=" + root).succeeds("formed");
    }

    @Test
    void when_oneNodeLacksTheRootToken_then_initThereFormsNothing() {
        start("n1");
        settings.add("auth.root_token=the-root-token-of-this-test");
        start("n2", "n3");
        IDS.forEach(id -> awaitReason(id, "waits for trivet init"));

        at("n1", "init", "--wait=2s").fails(9, "n2, which has a root token, unlike this node");
    }

    @Test
    void when_formingIsOff_then_initSaysSo() {
        settings.add("cluster.form=false");
        start("n1", "n2", "n3");
        awaitReason("n1", "all members have empty data directories");
        at("n1", "init", "--wait=1s").fails(9, "cluster.form is off");
    }
}
