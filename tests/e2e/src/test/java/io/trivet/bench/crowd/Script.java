package io.trivet.bench.crowd;

import io.trivet.bench.crowd.Deployment.Server;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** All that a seed decides about a crowd. It is the same for each {@link Subject}. */
record Script(long seed, Duration syncDelay, List<Part> parts) {
    private static final List<Integer> SYNC_DELAYS_MILLIS = List.of(0, 0, 10, 50);

    /**
     * The part of one group.
     *
     * @param server 0 for the leader, 1 for a follower
     * @param linkMbit the rate of its slow links, in Mbit/s
     */
    record Part(String name, Group.Kind kind, int server, double size, double linkMbit, Duration delay) {
        boolean suits(Subject subject) {
            return subject.hasHttpApi() || EtcdClients.KINDS.containsKey(name);
        }

        private Outcome play(List<Server> servers) {
            Poll.pause(delay);
            Outcome outcome = Outcome.of(
                    servers.get(server),
                    crowd -> kind.run(new Group(
                            crowd,
                            new Keys(crowd, name),
                            size,
                            crowd.link(linkMbit).address())));
            System.out.printf("  %s at %.0f%%: %s%n", name, 100 * size, outcome);
            return outcome;
        }
    }

    /** Draws each group's size from a range, and caps it at 1. {@code -Dtrivet.groups} selects groups without changing their parts. */
    static Script draw(long seed, double leastSize, double mostSize) {
        Map<String, Group.Kind> kinds = new TreeMap<>(EtcdClients.KINDS);
        kinds.putAll(HttpClients.KINDS);
        Random random = new Random(seed);
        double atLeader = random.nextDouble();
        int syncDelay = SYNC_DELAYS_MILLIS.get(random.nextInt(SYNC_DELAYS_MILLIS.size()));
        List<Part> parts = new ArrayList<>();
        kinds.forEach((name, kind) -> parts.add(new Part(
                name,
                kind,
                random.nextDouble() < atLeader ? 0 : 1,
                Math.min(1, random.nextDouble(leastSize, mostSize)),
                random.nextDouble(3, 10),
                Duration.ofMillis(random.nextInt(2_000)))));
        String selection = System.getProperty("trivet.groups");
        if (selection != null) {
            List<String> names = List.of(selection.split(",", -1));
            if (!kinds.keySet().containsAll(names)) {
                throw new IllegalArgumentException("trivet.groups must be among " + kinds.keySet());
            }
            parts.removeIf(part -> !names.contains(part.name()));
        }
        return new Script(seed, Duration.ofMillis(syncDelay), List.copyOf(parts));
    }

    Script withSyncDelay(Duration delay) {
        return new Script(seed, delay, parts);
    }

    /**
     * Runs all groups that suit the subject at the same time, and returns their outcomes by name.
     *
     * @param fault runs once the first group is done
     */
    Map<String, Outcome> play(Subject subject, List<Server> servers, Runnable fault) {
        System.out.println(subject + ": -Dtrivet.seed=" + seed + ", syncs " + syncDelay.toMillis() + " ms slower");
        Map<String, CompletableFuture<Outcome>> running = new TreeMap<>();
        parts.stream()
                .filter(part -> part.suits(subject))
                .forEach(part -> running.put(
                        part.name(),
                        CompletableFuture.supplyAsync(() -> part.play(servers), work -> new Thread(work).start())));
        if (running.isEmpty()) {
            throw new IllegalArgumentException("no selected group suits " + subject);
        }
        CompletableFuture.anyOf(running.values().toArray(CompletableFuture<?>[]::new))
                .join();
        fault.run();
        Map<String, Outcome> outcomes = new TreeMap<>();
        running.forEach((name, outcome) -> outcomes.put(name, outcome.join()));
        return outcomes;
    }
}
