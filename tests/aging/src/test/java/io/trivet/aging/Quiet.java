package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** One node with a write every ten minutes, and the flush of the snapshot that follows. One snapshot a day is real. */
final class Quiet implements Profile {
    private static final int ROUNDS = 52_560;
    private static final int OVERWRITTEN_KEYS = 7;

    /** Roughly what a write takes in the store, with its change and after compression. */
    private static final int STORED_BYTES = 150;

    private final Calendar calendar;
    private final Cluster cluster;
    private int rounds;

    Quiet(Path directory, Calendar calendar) throws Exception {
        this.calendar = calendar;
        this.cluster = new Cluster(directory, List.of("node1"), home -> List.of());
    }

    @Override
    public Cluster cluster() {
        return cluster;
    }

    @Override
    public void liveOneDay() {
        Store store = Cluster.store(cluster.first());
        for (int i = calendar.share(ROUNDS); i > 0; i--, rounds++) {
            cluster.client().put(key(rounds), value(rounds));
            store.flush();
        }
        Cluster.snapshot(cluster.first());
    }

    /** Overwrites stop soon after the middle, because they make RocksDB merge the tables of the ascending keys too. */
    private String key(int round) {
        boolean overwrites = round % 2 == 0 && round < ROUNDS / Calendar.YEAR * calendar.days() * 5 / 8;
        return overwrites ? "data/config/" + round % OVERWRITTEN_KEYS : "data/events/" + (100_000 + round);
    }

    private static String value(int round) {
        return ("value " + round).repeat(round % 3 == 0 ? 600 : 1);
    }

    @Override
    public long addedBytes() {
        return (long) rounds * STORED_BYTES;
    }

    @Override
    public void awaitExpiry() {}

    @Override
    public void finish() throws IOException {
        cluster.restart();
        assertComplete(cluster.client());
        cluster.restore(cluster.backup(), 1_000);
        assertComplete(cluster.client());
        cluster.addGuest();
        String guest = cluster.nodes().get(1).endpoint().toString();
        try (TrivetClient client =
                TrivetClient.builder(guest).token(Cluster.ROOT_TOKEN).build()) {
            assertComplete(client);
        }
    }

    private void assertComplete(TrivetClient client) {
        Map<String, Integer> lastRounds = new HashMap<>();
        IntStream.range(0, rounds).forEach(round -> lastRounds.put(key(round), round));
        client.stream(Range.prefix("data/"))
                .forEach(found -> assertEquals(value(lastRounds.remove(found.key())), found.text()));
        assertEquals(Map.of(), lastRounds);
    }
}
