package io.trivet.junit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Knows which running test has broken a node or a link, so that parallel tests do not heal each other's faults. A fault belongs to the test
 * on whose thread it was caused. On another thread it may be any running test's, so it lasts until all those have ended. Thread-safe.
 */
final class Faults {
    private final TrivetCluster cluster;
    private final List<TrivetLink> links = new ArrayList<>();
    private final Map<Object, RunningTest> tests = new HashMap<>();

    /** @param broken nodes and links */
    private record RunningTest(Thread thread, Set<Object> broken) {}

    Faults(TrivetCluster cluster) {
        this.cluster = cluster;
    }

    /** Must be called on the test's thread. */
    synchronized void begin(Object test) {
        tests.put(test, new RunningTest(Thread.currentThread(), new HashSet<>()));
    }

    /** Returns whether the test has left a fault that other running tests would suffer from. */
    synchronized boolean end(Object test) {
        RunningTest ended = tests.remove(test);
        return ended != null && !ended.broken.isEmpty() && !tests.isEmpty();
    }

    synchronized void add(TrivetLink link) {
        links.add(link);
    }

    synchronized void remove(TrivetLink link) {
        links.remove(link);
    }

    /** Must be called when the cluster has closed all links. */
    synchronized void forgetLinks() {
        links.clear();
    }

    /** Must be called before a node or link is broken. */
    synchronized void claim(Object broken) {
        List<RunningTest> owners = tests.values().stream()
                .filter(test -> test.thread.equals(Thread.currentThread()))
                .toList();
        (owners.isEmpty() ? tests.values() : owners).forEach(test -> test.broken.add(broken));
    }

    /** Heals and starts all that no running test has broken. */
    synchronized void healUnclaimed() {
        Set<Object> claimed = new HashSet<>();
        tests.values().forEach(test -> claimed.addAll(test.broken));
        if (claimed.isEmpty()) {
            cluster.heal();
            cluster.start();
            return;
        }
        links.stream().filter(link -> !claimed.contains(link)).forEach(TrivetLink::heal);
        for (TrivetNode node : cluster.nodes()) {
            if (!claimed.contains(node)) {
                node.heal();
                node.start();
            }
        }
    }
}
