package io.trivet.simulation.engine;

import io.trivet.torture.cluster.Distance;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Carries messages between the members of a cluster: late, out of order, or not at all. */
public final class Network {
    private static final int QUICK_NANOS = (int) Duration.ofMillis(1).toNanos();
    private static final int SLOW_NANOS = (int) Duration.ofMillis(50).toNanos();
    private static final int MESSAGES_PER_SLOW_ONE = 50;

    private record Link(int from, int to) {}

    private final EventLoop loop;
    private final Distance distance;
    private final Random random;
    private final Set<Link> cut = new HashSet<>();
    private final Set<Link> blocked = new HashSet<>();
    private final Map<Integer, Integer> wrongNames = new HashMap<>();
    private int lostPercent;

    public Network(EventLoop loop, Distance distance) {
        this.loop = loop;
        this.distance = distance;
        this.random = loop.random("network");
    }

    public Distance distance() {
        return distance;
    }

    /**
     * Sends a request, and runs a task if it arrives. A misdirected request is dropped: no other member accepts a Raft
     * message, or one for the leader.
     */
    public void send(int from, int to, Runnable arrived) {
        if (opens(from, to)) {
            deliver(from, to, arrived);
        }
    }

    /** Whether one member can open a connection to another, which may still lose all messages. */
    public boolean opens(int from, int to) {
        return resolve(to) == to && !isBlocked(from, to);
    }

    public boolean isBlocked(int from, int to) {
        return blocked.contains(new Link(from, to));
    }

    /** Keeps one member from connecting to another. Connections that the other one opens still carry requests and responses. */
    public void block(int from, int to) {
        blocked.add(new Link(from, to));
    }

    /** The member that a member's name resolves to. */
    public int resolve(int name) {
        return wrongNames.getOrDefault(name, name);
    }

    /** Whether a request and its response could pass now. */
    public boolean connects(int from, int to) {
        return opens(from, to) && !cut.contains(new Link(from, to)) && !cut.contains(new Link(to, from));
    }

    /** Makes the name of one member resolve to another member. */
    public void misdirect(int name, int to) {
        wrongNames.put(name, to);
    }

    /** Carries a message, such as a response, over a connection that is already open. */
    public void deliver(int from, int to, Runnable arrived) {
        if (random.nextInt(100) < lostPercent || cut.contains(new Link(from, to))) {
            return;
        }
        int maxNanos = random.nextInt(MESSAGES_PER_SLOW_ONE) == 0 ? SLOW_NANOS : QUICK_NANOS;
        long steadyNanos = distance.separates(from, to) ? distance.roundTrip().toNanos() / 2 : 0;
        loop.after(steadyNanos + random.nextInt(maxNanos), () -> {
            if (!cut.contains(new Link(from, to))) {
                arrived.run();
            }
        });
    }

    /** Drops all messages from one member to another. */
    public void cut(int from, int to) {
        cut.add(new Link(from, to));
    }

    /** Drops a percentage of all messages. */
    public void lose(int percent) {
        lostPercent = percent;
    }

    /** Heals all network faults. */
    public void repair() {
        cut.clear();
        blocked.clear();
        wrongNames.clear();
        lostPercent = 0;
    }
}
