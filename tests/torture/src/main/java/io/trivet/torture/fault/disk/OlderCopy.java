package io.trivet.torture.fault.disk;

import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/**
 * Rolls one of three voters back to an earlier copy of its data directory, as restoring a virtual machine would. It has
 * acknowledged a write in between, which only one other node has. That node must exit when it meets the cluster that
 * has lost the write, and is replaced. While that write is made, the two nodes listen at ports that no client knows, so
 * no recorded write is lost.
 */
public final class OlderCopy {

    private static final int DIVERGED = 4;
    private static final String KEY = FaultRunner.KEYS + "older-copy";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public static final Fault FAULT = DataFault.of(
                    "older-copy", OlderCopy::strike, List.of(Variant.of(Target.ALL, 0, 500)))
            .recoveringIn(Duration.ofSeconds(18));

    private OlderCopy() {}

    private static void strike(Injection injection) {
        List<NodeProcess> voters = DataFault.takeThreeVoters(injection);
        NodeProcess keeper = voters.get(0);
        NodeProcess rolledBack = voters.get(1);
        injection.riskData(keeper);

        injection.cluster().killAll();
        DataFiles.keepCopy(rolledBack);
        writeUnseen(keeper, rolledBack);
        DataFiles.putBack(rolledBack);
        injection.note(rolledBack + " has forgotten a write that " + keeper + " has");

        injection.cluster().others(keeper).forEach(NodeProcess::start);
        write(rolledBack.client(), "ann");
        injection.hold();
        keeper.start();
        Poll.until(
                keeper + " exits or serves",
                TIMEOUT,
                () -> !keeper.alive() || keeper.client().ready());
        check(injection, keeper);
        DataFault.replace(injection, keeper);
    }

    private static void writeUnseen(NodeProcess keeper, NodeProcess rolledBack) {
        List<Integer> ports = FreePorts.some(2);
        String keeperConfig = startAt(keeper, ports.get(0));
        String rolledBackConfig = startAt(rolledBack, ports.get(1));
        KvClient client = keeper.client().at(ports.get(0));
        try {
            write(client, "bob");
            Poll.until(
                    keeper + " has applied it", TIMEOUT, () -> client.get(KEY).ok());
        } finally {
            keeper.kill9();
            rolledBack.kill9();
            configure(keeper, keeperConfig);
            configure(rolledBack, rolledBackConfig);
        }
    }

    /** Starts a node with another HTTP port, and returns its configuration from before. */
    private static String startAt(NodeProcess node, int port) {
        String usual = Unchecked.get(() -> Files.readString(node.config()));
        configure(
                node,
                usual.replace(node.http().getAuthority() + '"', node.http().getHost() + ":" + port + '"'));
        node.start();
        return usual;
    }

    private static void configure(NodeProcess node, String text) {
        Unchecked.run(() -> Files.writeString(node.config(), text));
    }

    private static void write(KvClient client, String value) {
        Poll.until(
                "a write of " + value,
                TIMEOUT,
                () -> client.put(KEY, value, WriteOptions.PLAIN).ok());
    }

    /** If the leader has compacted its log meanwhile, its snapshot replaces the node's store. */
    private static void check(Injection injection, NodeProcess keeper) {
        if (keeper.alive()) {
            if (keeper.client().get(KEY) instanceof Reply.Response response
                    && response.text().equals("bob")) {
                injection.violation(keeper, "serves a write that the others lack");
            }
            injection.note("a snapshot has replaced its data");
            keeper.kill9();
        } else if (keeper.exitStatus().getAsInt() != DIVERGED) {
            injection.violation(
                    keeper, "ended with exit code " + keeper.exitStatus().getAsInt());
        } else {
            injection.note("it has exited");
        }
    }
}
