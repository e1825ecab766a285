package io.trivet.torture.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import io.trivet.torture.history.History;
import io.trivet.torture.watch.EventStream.Message;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * One client that watches from the first revision to the last. It stays with a node briefly, and then resumes at the
 * next node from the last id that it has. It also does so when a node closes the stream, dies, or is silent.
 */
public final class Watcher implements Runnable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(20);
    private static final int LONGEST_STAY = 500;

    private final List<URI> nodes;
    private final String token;
    private final List<String> prefixes;
    private final Random random;
    private final History complaints;
    private final BooleanSupplier writesStopped;
    private final List<Event> events = new ArrayList<>();
    private final Set<Long> jumps = new HashSet<>();
    private int node;
    private int streams;
    private String from = "1";
    private String lastId = "";
    private volatile long position;

    /**
     * @param token empty if the nodes require none
     * @param prefixes the prefixes to watch; empty for all keys
     * @param complaints receives the responses that no server may send
     * @param writesStopped whether all writes have stopped
     */
    public Watcher(
            List<URI> nodes,
            String token,
            List<String> prefixes,
            Random random,
            History complaints,
            BooleanSupplier writesStopped) {
        this.nodes = nodes;
        this.token = token;
        this.prefixes = prefixes;
        this.random = random;
        this.complaints = complaints;
        this.writesStopped = writesStopped;
        this.node = random.nextInt(nodes.size());
    }

    /** The received events, with the watched prefixes. Read them only after the watcher has stopped. */
    public ReceivedEvents received() {
        return new ReceivedEvents(prefixes, events, jumps);
    }

    /** The received events, in order. Read them only after the watcher has stopped. */
    public List<Event> events() {
        return events;
    }

    /** The revision up to which it has received everything. Any thread may call this. */
    public long position() {
        return position;
    }

    /** How many streams it has opened. */
    int streams() {
        return streams;
    }

    @Override
    public void run() {
        while (!writesStopped.getAsBoolean()) {
            follow("", 1 + random.nextInt(LONGEST_STAY));
        }
        while (!follow("&until=now", Integer.MAX_VALUE)) {
            Poll.pause(PAUSE_AFTER_FAILURE);
        }
    }

    /**
     * Reads from the next node.
     *
     * @param maxMessages the maximum number of messages
     * @return whether it has everything that there was when the stream began
     */
    private boolean follow(String until, int maxMessages) {
        node = (node + 1) % nodes.size();
        String watched = prefixes.stream().map(prefix -> "&prefix=" + prefix).collect(Collectors.joining());
        URI uri = nodes.get(node).resolve("/v1/watch?from=" + from + watched + until);
        try (EventStream stream = new EventStream(uri, token, lastId)) {
            streams++;
            if (stream.refusal().startsWith("410 ") && complaints.mayBeCompacted(position)) {
                // Only a restore or takeover compacts past a watcher. The new cluster compacts no further until all
                // watchers have moved.
                jumps.add(position);
                from = "oldest";
                lastId = "";
                return false;
            } else if (!stream.refusal().isEmpty()) {
                complaints.complain("a watch was refused", uri + " behind " + lastId + ": " + stream.refusal());
                return false;
            }
            read(stream, uri, maxMessages);
            return stream.revision() >= 0 && !lastId.isEmpty() && position >= stream.revision();
        } catch (IOException e) {
            Poll.pause(PAUSE_AFTER_FAILURE);
            return false;
        }
    }

    /** A revision may come in parts, and only the last part has its id. Parts count only once that has arrived. */
    private void read(EventStream stream, URI uri, int maxMessages) throws IOException {
        Map<String, Optional<String>> values = new HashMap<>();
        Set<String> expired = new HashSet<>();
        for (int i = 0; i < maxMessages; i++) {
            Message message = stream.next();
            if (message == null) {
                return;
            }
            if (!message.type().isEmpty()) {
                complaints.complain("a watch was told of a problem", uri + " behind " + lastId + ": " + message);
            }
            JsonNode data = JSON.readTree(message.data());
            for (JsonNode change : data.path("changes")) {
                String key = change.path("key").asText();
                values.put(key, Optional.ofNullable(change.path("value").textValue()));
                if (change.path("type").asText().equals("expire")) {
                    expired.add(key);
                }
            }
            if (!message.id().isEmpty()) {
                if (!values.isEmpty()) {
                    events.add(new Event(
                            uri.getAuthority(),
                            data.path("revision").asLong(),
                            System.nanoTime(),
                            Map.copyOf(values),
                            Set.copyOf(expired)));
                    values.clear();
                    expired.clear();
                }
                lastId = message.id();
                position = Long.parseLong(lastId.split("@", 2)[0]);
            }
        }
    }
}
