package io.trivet.torture.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What an operator does to a cluster. Each step is retried until it succeeds, and throws {@link IllegalStateException}
 * if that takes too long or its node exits. Safe for use by many threads.
 */
public final class Operator {

    /** The timeout of a step. Faults may leave the cluster without a quorum for a long time. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int TERMINATED = 143;
    private static final int REMOVED = 7;
    private static final String FOLLOWS = " follows ";

    /**
     * The tools' environment. It lacks the nodes' own options: a sabotage of the nodes must not affect the tool that
     * looks for it.
     */
    private static final Map<String, String> TOOLS = Map.of("TRIVET_JAVA_OPTS", "-XX:TieredStopAtLevel=1");

    private final LocalCluster cluster;
    private final AtomicInteger memberChanges = new AtomicInteger();

    Operator(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** How often it has added or removed a member, or changed its role. */
    public int memberChanges() {
        return memberChanges.get();
    }

    /** Runs {@code bin/trivet} once. */
    public static Tool trivet(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("bin/trivet"));
        command.addAll(arguments);
        return Tool.run(TIMEOUT, TOOLS, command);
    }

    /** Runs {@code bin/trivet} once, with a node as its endpoint. */
    public static Tool trivet(NodeProcess node, String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addAll(node.endpoint());
        return trivet(words);
    }

    /**
     * Runs {@code trivet check} until all members pass. A member that is busy may miss one, but replicas that differ stay so.
     *
     * @return the last output if they do not pass in time, and the nodes that have exited
     */
    public static List<String> check(List<NodeProcess> members, Duration limit) {
        long start = System.nanoTime();
        Tool check = trivet(members.get(0), "check");
        while (check.exitCode() != 0
                && members.stream().allMatch(NodeProcess::alive)
                && System.nanoTime() - start < limit.toNanos()) {
            check = trivet(members.get(0), "check");
        }
        List<String> wrong = new ArrayList<>();
        if (check.exitCode() != 0) {
            wrong.add("trivet check exits with " + check.exitCode() + ":\n" + check.output() + check.messages());
        }
        members.stream()
                .filter(node -> !node.alive())
                .forEach(node -> wrong.add(node + " has exited; its log ends:\n" + node.logTail()));
        return wrong;
    }

    /** Stops a node with SIGTERM. */
    public static void stop(NodeProcess node) {
        node.terminate();
        awaitExit(node, TERMINATED);
    }

    /** Waits until a node that was started is ready. */
    public static void awaitReady(NodeProcess node) {
        await(node, "is ready", node.client()::ready);
    }

    /** Waits for something that a running node does. */
    public static void await(NodeProcess node, String what, BooleanSupplier done) {
        node.await(what, TIMEOUT, done);
    }

    private static void awaitExit(NodeProcess node, int code) {
        OptionalInt status = node.awaitExit(TIMEOUT);
        if (!status.equals(OptionalInt.of(code))) {
            throw new IllegalStateException(node + " must exit with code " + code + ", but has " + status
                    + "; its log ends:\n" + node.logTail());
        }
    }

    /** Sends a request to the leader until it succeeds. */
    public Reply.Response call(String what, Function<KvClient, Reply> request) {
        return call(what, request, Reply::ok);
    }

    /** Sends a request to the leader until its response is one of those wanted. */
    public Reply.Response call(String what, Function<KvClient, Reply> request, Predicate<Reply.Response> wanted) {
        List<Reply> replies = new ArrayList<>();
        try {
            return Poll.untilPresent(
                    what,
                    TIMEOUT,
                    () -> cluster.leader().flatMap(leader -> {
                        Reply reply = request.apply(leader.client());
                        replies.add(reply);
                        return reply instanceof Reply.Response response && wanted.test(response)
                                ? Optional.of(response)
                                : Optional.empty();
                    }));
        } catch (IllegalStateException e) {
            Object last = replies.isEmpty() ? "no leader" : replies.get(replies.size() - 1);
            throw new IllegalStateException(
                    e.getMessage() + "; last: " + (last instanceof Reply.Response response ? response.text() : last),
                    e);
        }
    }

    /** Waits until these nodes have applied all that is committed now. */
    public void awaitApplied(List<NodeProcess> nodes) {
        long index = call("the leader tells its log index", leader -> leader.call("GET", "/v1/cluster"))
                .json()
                .findValues("committed_index")
                .stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElse(0);
        for (NodeProcess node : nodes) {
            await(node, "has applied index " + index, () -> appliedIndex(node) >= index);
        }
    }

    private static long appliedIndex(NodeProcess node) {
        return node.client().member(node.id()).path("applied_index").asLong();
    }

    /** Waits until these nodes pass a check. */
    public void compare(List<NodeProcess> nodes) {
        nodes.forEach(node -> await(node, "passes a check", new IntegrityProbe(node)::isIntact));
    }

    /** Makes a member an observer or a voter. */
    public void setRole(NodeProcess node, boolean observer) {
        call(
                node + (observer ? " is demoted" : " is promoted"),
                leader -> observer ? leader.demote(node.id()) : leader.promote(node.id()));
        memberChanges.incrementAndGet();
    }

    /** Removes a member, whose node must then exit. */
    public void remove(NodeProcess node) {
        call(node + " is removed", leader -> leader.remove(node.id()), reply -> reply.ok() || reply.status() == 404);
        memberChanges.incrementAndGet();
        awaitExit(node, REMOVED);
    }

    /** As {@link #add} for a voter, but waits only until the leader begins to send it the log. */
    public void addUntilCatchUp(NodeProcess node) {
        long before = node.starts() == 0 ? 0 : node.logged(FOLLOWS);
        addAndStart(node, false);
        await(node, "follows a leader", () -> node.logged(FOLLOWS) > before);
    }

    private void addAndStart(NodeProcess node, boolean observer) {
        node.destroyData();
        call(
                node + " is added",
                leader -> leader.add(node.id(), node.raft(), node.http().getAuthority(), observer),
                reply -> reply.ok() || "member_exists".equals(reply.code()));
        memberChanges.incrementAndGet();
        node.start();
    }

    /** Empties the data directory of a stopped node, adds it as a member, starts it, and waits until it has its role. */
    public void add(NodeProcess node, boolean observer) {
        addAndStart(node, observer);
        awaitReady(node);
        if (!observer) {
            await(
                    node,
                    "votes",
                    () -> List.of("follower", "leader")
                            .contains(
                                    node.client().member(node.id()).path("role").asText()));
        }
    }
}
