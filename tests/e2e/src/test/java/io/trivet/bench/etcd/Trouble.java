package io.trivet.bench.etcd;

import io.grpc.ManagedChannel;
import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.load.failover.Failure;
import io.trivet.etcd.Event;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.StatusResponse;
import io.trivet.testing.Poll;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One of three members fails and is repaired, while clients call, watch, and wait for locks. What they have seen is a text
 * with a fact on each line, which is the same for clusters that behave the same. Used by one thread, once.
 */
final class Trouble implements AutoCloseable {

    /** More than a trouble lasts on any machine: calls for locks wait all that time. */
    private static final int TROUBLE_SECONDS = 600;

    private static final int MEMBERS = 3;

    /** An etcd that is cut off answers after 7 s. */
    private static final int CUT_OFF_SECONDS = 10;

    private static final int ROUNDS = 20;
    private static final String WRITTEN = "key: \"written/\" range_end: \"written0\"";

    private final FailingCluster cluster;
    private final Clients clients;
    private final int member;
    private final List<Integer> others;
    private final Map<String, LastingWatch> watches = new LinkedHashMap<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final Map<String, Object> facts = new LinkedHashMap<>();
    private int writes;

    /** The leader is to fail, or a follower. */
    Trouble(FailingCluster cluster, boolean ofLeader) {
        this.cluster = cluster;
        this.clients = new Clients(cluster.endpoints());
        // A new cluster of Trivet refuses this until all members have told their versions.
        Poll.until(
                "the store is emptied",
                () -> Clients.outcome(clients.member(0), "DeleteRange", "key: \"\\000\" range_end: \"\\000\"")
                        .equals("OK"));
        IntStream.range(0, MEMBERS).forEach(this::awaitServing);
        this.member = IntStream.range(0, MEMBERS)
                .filter(one -> leads(one) == ofLeader)
                .findFirst()
                .orElseThrow();
        this.others =
                IntStream.range(0, MEMBERS).filter(one -> one != member).boxed().toList();
    }

    /** Has the member fail, repairs it, and returns what clients have seen. */
    String seen(Failure failure) {
        watch("the member", member);
        watch("the second", others.get(0));
        watch("the third", others.get(1));
        Queue locks = new Queue("Lock", "name: \"lock\" lease: %d");
        Queue elections = new Queue("Campaign", "name: \"election\" lease: %d value: \"v\"");
        long lease = grant();
        Clients.call(clients.all(), "Put", "key: \"leased\" lease: " + lease);

        failure.strike(cluster, member);
        callOthers(lease);
        if (failure == Failure.CUT) {
            callMember(lease);
        }
        failure.repair(cluster, member);
        if (failure == Failure.CRASH || failure == Failure.STOP) {
            callAllUntilServing(lease);
        }
        readAfterwards();

        facts.put("the lease has", recordsOf(lease) + " record");
        locks.finish();
        elections.finish();
        compareWatches();
        writeBehindWatches();
        return facts.entrySet().stream()
                .map(fact -> fact.getKey() + ": " + fact.getValue())
                .collect(Collectors.joining("\n"));
    }

    private void watch(String name, int at) {
        LastingWatch watch = new LastingWatch(WRITTEN, clients.member(at), clients.all());
        watches.put(name, watch);
        Poll.until("a watch has begun", watch::isBegun);
    }

    /** Calls the others once they have a leader. */
    private void callOthers(long lease) {
        others.forEach(this::awaitServing);
        Set<String> outcomes = new TreeSet<>();
        for (int i = 0; i < ROUNDS; i++) {
            outcomes.addAll(outcomes(clients.member(others.get(i % others.size())), lease));
        }
        facts.put("calls to the others", outcomes);
    }

    /** Makes the calls of a program that has the addresses of all members, and so no need of the one that starts. */
    private void callAllUntilServing(long lease) {
        Set<String> outcomes = new TreeSet<>();
        CompletableFuture<Void> start = CompletableFuture.runAsync(
                () -> awaitServing(member), task -> new Thread(task, "await a member").start());
        do {
            outcomes.addAll(outcomes(clients.all(), lease));
        } while (!start.isDone());
        start.join();
        facts.put("calls to all while the member starts", outcomes);
    }

    /** The outcomes of calls under one leader: a busy machine may hold an election at any time, which fails some. */
    private Set<String> outcomes(ManagedChannel client, long lease) {
        while (true) {
            long term = term();
            Set<String> outcomes = Set.of(
                    "Put " + write(client),
                    "Range " + Clients.outcome(client, "Range", "key: \"leased\""),
                    "LeaseKeepAlive " + Clients.outcome(client, "LeaseKeepAlive", "ID: " + lease));
            if (term() == term) {
                return outcomes;
            }
        }
    }

    private long term() {
        int other = others.get(0);
        awaitServing(other);
        StatusResponse status = (StatusResponse) Clients.call(clients.member(other), "Status", "");
        return status.getRaftTerm();
    }

    private String write(ManagedChannel client) {
        String key = String.format(Locale.ROOT, "written/%06d", writes++);
        String outcome = Clients.outcome(client, "Put", "key: \"" + key + "\"");
        if (outcome.equals("OK")) {
            acknowledged.add(key);
        }
        return outcome;
    }

    /**
     * Calls a member that reaches no other, by a client that knows none. Each call lasts as long as the member looks for a
     * leader, so they are made at once, and twice to see whether watches outlast that. etcd refuses the calls, while Trivet
     * asks the client to go on to another member, so only success is compared. Calls that need no leader are left out.
     */
    private void callMember(long lease) {
        Map<String, String> calls = Map.of(
                "Put", "key: \"cut off\"",
                "Range", "key: \"leased\"",
                "LeaseGrant", "TTL: 60",
                "LeaseKeepAlive", "ID: " + lease);
        for (String time : List.of("first", "second")) {
            Map<String, CompletableFuture<String>> outcomes = new TreeMap<>();
            calls.forEach((name, request) ->
                    outcomes.put(name, Clients.pending(clients.member(member), name, request, CUT_OFF_SECONDS)));
            outcomes.forEach((name, outcome) -> facts.put(
                    "the " + time + " " + name + " to the member is served",
                    outcome.join().equals("OK")));
        }
    }

    /** A leader that has failed may not know that there is another one. */
    private void readAfterwards() {
        awaitServing(member);
        RangeResponse read = (RangeResponse) Clients.call(clients.member(member), "Range", WRITTEN);
        facts.put("the member knows all writes", keys(read).containsAll(acknowledged));
    }

    /** Waits until each watch has the last write, and compares what it was told with the store. */
    private void compareWatches() {
        Poll.until("the last write", () -> write(clients.all()).equals("OK"));
        RangeResponse store =
                (RangeResponse) Clients.call(clients.all(), "Range", WRITTEN + " sort_target: MOD sort_order: ASCEND");
        List<String> expected = store.getKvsList().stream().map(Trouble::change).toList();
        facts.put("no acknowledged write is lost", keys(store).containsAll(acknowledged));
        watches.forEach((name, watch) -> {
            Poll.until("the last event", () -> changes(watch).contains(expected.get(expected.size() - 1)));
            facts.put("streams of the watch at " + name + " ended with", watch.ends());
            facts.put("the watch at " + name + " was told", told(changes(watch), expected));
        });
    }

    private static String told(List<String> changes, List<String> expected) {
        List<String> missing = new ArrayList<>(expected);
        changes.forEach(missing::remove);
        List<String> surplus = new ArrayList<>(changes);
        expected.forEach(surplus::remove);
        return changes.equals(expected)
                ? "each write once, in order"
                : "not " + missing + ", but " + surplus + ", or in another order";
    }

    /** Writes without waiting until the watch has begun; a second write shows when the first event can only be lost. */
    private void writeBehindWatches() {
        int told = 0;
        for (int i = 0; i < ROUNDS; i++) {
            ManagedChannel client = clients.member(i % MEMBERS);
            String key = "key: \"behind/" + i + "\"";
            try (LastingWatch watch = new LastingWatch(key, client, client)) {
                Clients.call(client, "Put", key);
                Poll.until("a watch has begun", watch::isBegun);
                Clients.call(client, "Put", key + " value: \"last\"");
                Poll.until(
                        "the last event",
                        () -> watch.events().stream()
                                .anyMatch(event -> !event.getKv().getValue().isEmpty()));
                told += watch.events().size() - 1;
            }
        }
        facts.put("writes right behind a new watch that it was told, of " + ROUNDS, told);
    }

    private static List<String> changes(LastingWatch watch) {
        return watch.events().stream().map(Event::getKv).map(Trouble::change).toList();
    }

    private static String change(KeyValue record) {
        return record.getKey().toStringUtf8() + "@" + record.getModRevision();
    }

    private static Set<String> keys(RangeResponse records) {
        return records.getKvsList().stream()
                .map(record -> record.getKey().toStringUtf8())
                .collect(Collectors.toSet());
    }

    private long grant() {
        return ((LeaseGrantResponse) Clients.call(clients.all(), "LeaseGrant", "TTL: 600")).getID();
    }

    private int recordsOf(long lease) {
        return ((LeaseTimeToLiveResponse)
                        Clients.call(clients.member(member), "LeaseTimeToLive", "ID: " + lease + " keys: true"))
                .getKeysCount();
    }

    private boolean leads(int one) {
        StatusResponse status = (StatusResponse) Clients.call(clients.member(one), "Status", "");
        return status.getLeader() == status.getHeader().getMemberId();
    }

    private boolean serves(int one) {
        return Clients.outcome(clients.member(one), "Range", "key: \"none\"").equals("OK");
    }

    private void awaitServing(int one) {
        Poll.until("a member serves", () -> serves(one));
    }

    @Override
    public void close() {
        watches.values().forEach(LastingWatch::close);
        clients.close();
    }

    /** One client holds a lock or leads an election, and one more at each member waits for it. */
    private final class Queue {

        private final String call;
        private final List<Long> leases = new ArrayList<>();
        private final List<CompletableFuture<String>> turns = new ArrayList<>();

        Queue(String call, String request) {
            this.call = call;
            join(others.get(0), request);
            others.forEach(other -> join(other, request));
            join(member, request);
        }

        /** Waits until the client has its place, which is a record of its lease. */
        private void join(int at, String request) {
            long lease = grant();
            leases.add(lease);
            String text = String.format(Locale.ROOT, request, lease);
            turns.add(Clients.pending(clients.member(at), call, text, TROUBLE_SECONDS));
            Poll.until("a place in the queue", () -> recordsOf(lease) == 1);
        }

        /** Ends the lease of each holder in turn. */
        void finish() {
            List<String> outcomes = new ArrayList<>();
            for (int i = 0; i < turns.size(); i++) {
                outcomes.add(turns.get(i).join());
                boolean isHeldTwice = turns.subList(i + 1, turns.size()).stream()
                        .anyMatch(later -> later.getNow("").equals("OK"));
                if (isHeldTwice) {
                    outcomes.add("and another one at the same time");
                }
                Clients.call(clients.all(), "LeaseRevoke", "ID: " + leases.get(i));
            }
            facts.put(call + " by one client after the other", outcomes);
        }
    }
}
