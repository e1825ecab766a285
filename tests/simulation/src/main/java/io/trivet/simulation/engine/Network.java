package io.trivet.simulation.engine;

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
    private static final int MESSAGES_TO_A_SLOW_ONE = 50;

    private record Link(int from, int to) {}

    private final EventLoop loop;
    private final Random random;
    private final Set<Link> cut = new HashSet<>();
    private final Map<Integer, Integer> wrongNames = new HashMap<>();
    private int lostPercent;

    public Network(EventLoop loop) {
        this.loop = loop;
        this.random = loop.random("network");
    }

    /** Has a task run where a message arrives, if it does. No other member takes a message of Raft, or one for the leader. */
    public void send(int from, int to, Runnable arrived) {
        if (resolve(to) == to) {
            deliver(from, to, arrived);
        }
    }

    /** The member to which the name of one leads. */
    public int resolve(int name) {
        return wrongNames.getOrDefault(name, name);
    }

    /** Whether a request and its response could pass now. */
    public boolean connects(int from, int to) {
        return resolve(to) == to && !cut.contains(new Link(from, to)) && !cut.contains(new Link(to, from));
    }

    /** Has the name of one member lead to another. */
    public void misdirect(int name, int to) {
        wrongNames.put(name, to);
    }

    /** As {@link #send}, without resolving a name. */
    public void deliver(int from, int to, Runnable arrived) {
        if (random.nextInt(100) < lostPercent || cut.contains(new Link(from, to))) {
            return;
        }
        int most = random.nextInt(MESSAGES_TO_A_SLOW_ONE) == 0 ? SLOW_NANOS : QUICK_NANOS;
        loop.after(random.nextInt(most), () -> {
            if (!cut.contains(new Link(from, to))) {
                arrived.run();
            }
        });
    }

    /** Has nothing arrive any more that one member sends to another. */
    public void cut(int from, int to) {
        cut.add(new Link(from, to));
    }

    /** Has so many of a hundred messages get lost. */
    public void lose(int percent) {
        lostPercent = percent;
    }

    /** Connects all members again. */
    public void repair() {
        cut.clear();
        wrongNames.clear();
        lostPercent = 0;
    }
}
