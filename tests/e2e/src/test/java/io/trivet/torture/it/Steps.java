package io.trivet.torture.it;

import static io.trivet.torture.cluster.Operator.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Alarms;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/** What an operator does in the tests of sick disks and takeovers. Each step waits until it is done. */
final class Steps {

    private Steps() {}

    /** Repeats a call until the response has a status from 200 to 299. */
    static Reply.Response done(String what, Supplier<Reply> call) {
        return Poll.untilPresent(
                what,
                Clusters.PATIENCE,
                () -> call.get() instanceof Reply.Response answer && answer.ok()
                        ? Optional.of(answer)
                        : Optional.empty());
    }

    static void put(Endpoint node, String key, String value) {
        done("a put of " + key + " at " + node, () -> node.client().put(key, value, WriteOptions.PLAIN));
    }

    static String get(Endpoint node, String key) {
        return done("a get of " + key + " at " + node, () -> node.client().get(key))
                .text();
    }

    static void lead(NodeProcess node) {
        done(node + " leads", () -> node.client().transferLeader(node.id()));
    }

    /** Stops a node in order, so that its store is in table files, and starts it again. */
    static void restart(NodeProcess node) {
        Restarts.terminate(List.of(node));
        node.start();
        Poll.until(node + " is ready", node.client()::ready);
    }

    /** Gives a node an empty data directory, as docs/members.md says, and starts it. */
    static void replace(NodeProcess node, NodeProcess asked) {
        node.destroyData();
        String command = "member replace %s --raft %s --http %s --wait 0"
                .formatted(node, node.raft(), node.http().getAuthority());
        Poll.until(
                node + " is replaced", () -> trivet(asked, command.split(" ")).exitCode() == 0);
        node.start();
    }

    /** Waits for the exit, and requires its code and a text in the last lines of the log. */
    static void assertExits(NodeProcess node, int code, String text) {
        assertEquals(OptionalInt.of(code), node.awaitExit(Clusters.PATIENCE), node::logTail);
        assertTrue(node.logTail().contains(text), node::logTail);
    }

    static boolean hasLogged(NodeProcess node, String text) {
        return node.logged(text) > 0;
    }

    /** All members pass the check, and none has ever reported damage. */
    static void assertSound(List<NodeProcess> members) {
        Poll.until(
                "all members pass a check",
                () -> trivet(members.get(0), "check").exitCode() == 0);
        Verdict.assertNone("no false alarm", new Alarms().unexcused(members));
    }
}
