package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.text;

import io.trivet.server.flow.Quota;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.WatchRequest;
import io.trivet.server.service.watch.WatchRequest.Start;
import io.trivet.server.service.watch.WatchedKeys;
import io.trivet.server.service.watch.Watcher;
import io.trivet.simulation.cluster.SimulatedNode;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.torture.multikey.Replay;
import io.trivet.torture.watch.Event;
import io.trivet.torture.watch.ReceivedEvents;
import io.trivet.torture.watch.WatchCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Clients that watch from the first revision to the last, through one node after the other: each change comes once, in order. */
public final class Watches implements Scenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final List<Client> clients = new ArrayList<>();

    @Override
    public void begin(Run run) {
        for (String prefix : List.of("", "", "key/")) {
            Client client = new Client(run, prefix, clients.size());
            clients.add(client);
            client.connect();
        }
    }

    /** Reconnects a client through another node. */
    @Override
    public void step(Run run, Random random) {
        clients.get(random.nextInt(clients.size())).leave();
    }

    @Override
    public List<String> check(Run run) {
        List<ReceivedEvents> received = clients.stream()
                .map(client ->
                        new ReceivedEvents(client.prefix.isEmpty() ? List.of() : List.of(client.prefix), client.events))
                .toList();
        return WatchCheck.check(
                received,
                run.history().operations(),
                Replay.written(run.calls()),
                List.of(Leases.PREFIX, Locks.PREFIX, QuickWatches.PREFIX));
    }

    private static final class Client {
        private final Run run;
        private final String prefix;
        private final List<Event> events = new ArrayList<>();
        private int node;
        private long last;

        /** The number of the current connection, to recognize the messages of abandoned ones. */
        private int connections;

        Client(Run run, String prefix, int node) {
            this.run = run;
            this.prefix = prefix;
            this.node = node;
        }

        void connect() {
            int connection = ++connections;
            int at = node;
            WatchedKeys keys = WatchedKeys.of(KeyRange.ofPrefix(bytes(prefix)));
            WatchRequest request = new WatchRequest(keys, Start.BEHIND, last, false, Long.MAX_VALUE);
            run.<Void>call(
                            "watch of \"" + prefix + "\" behind " + last,
                            at,
                            to -> to.watches()
                                    .open(
                                            request,
                                            new Watcher(() -> true, false, new Quota(Long.MAX_VALUE)),
                                            ReadOptions.linearizable(TIMEOUT),
                                            to.client())
                                    .thenCompose(watch -> new Connection(to, watch, connection).closed))
                    .whenComplete((done, failure) -> {
                        if (connection == connections) {
                            run.loop().after(PAUSE.toNanos(), this::leave);
                        }
                    });
        }

        void leave() {
            node = (node + 1) % run.cluster().size();
            connect();
        }

        /** The node's side of a connection, which sends the watch's messages. */
        private final class Connection {
            private final SimulatedNode to;
            private final Watch watch;
            private final int number;
            private final CompletableFuture<Void> closed = new CompletableFuture<>();
            private final Map<String, Optional<String>> values = new HashMap<>();
            private final Set<String> expired = new HashSet<>();

            Connection(SimulatedNode to, Watch watch, int number) {
                this.to = to;
                this.watch = watch;
                this.number = number;
                send();
            }

            private void send() {
                if (number != connections) {
                    watch.close();
                    closed.complete(null);
                    return;
                }
                try {
                    Watch.Message next = watch.poll(() -> to.client().execute(this::send));
                    if (next != null) {
                        deliver(next);
                        to.client().execute(this::send);
                    }
                } catch (RuntimeException e) {
                    watch.close();
                    closed.completeExceptionally(e);
                }
            }

            private void deliver(Watch.Message message) {
                if (!(message instanceof Watch.Changes received)) {
                    return;
                }
                received.changes().stream()
                        .filter(change -> text(change.key()).startsWith(prefix))
                        .forEach(this::add);
                if (!received.set().more()) {
                    last = received.set().revision();
                    if (!values.isEmpty()) {
                        Event event = new Event("n" + node, last, run.now(), Map.copyOf(values), Set.copyOf(expired));
                        events.add(event);
                        run.events().add(event);
                    }
                    values.clear();
                    expired.clear();
                }
            }

            private void add(KeyChange change) {
                String key = text(change.key());
                values.put(key, Optional.ofNullable(change.record()).map(record -> text(record.value())));
                if (change.kind() == Kind.EXPIRE) {
                    expired.add(key);
                }
            }
        }
    }
}
