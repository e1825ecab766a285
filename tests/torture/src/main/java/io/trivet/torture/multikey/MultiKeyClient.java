package io.trivet.torture.multikey;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.testing.Poll;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.multikey.Call.Append;
import io.trivet.torture.multikey.Call.Delete;
import io.trivet.torture.multikey.Call.Transaction;
import io.trivet.torture.workload.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * One client: moves money between accounts, appends to a queue and deletes from it, repeats some of that, and lists
 * both.
 */
public final class MultiKeyClient implements Runnable {

    /** The prefixes of the keys that only these clients write. */
    public static final List<String> PREFIXES = List.of(Keys.BANK, Keys.QUEUE);

    /** The prefix of the filler records. No other client uses them, and no recorded call writes them. */
    public static final String FILLER = "filler/";

    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final int SHORTEST_MILLIS = 300;
    private static final int LONGEST_MILLIS = 3_000;
    private static final int WHOLE = 1_000;
    private static final int SHORT_PAGE = 3;

    private final int nodes;
    private final Random random;
    private final BooleanSupplier stopped;
    private final Session session;
    private final OnceWriter writer;
    private final ListReader reader;

    public MultiKeyClient(Session session, int nodes, Random random, BooleanSupplier stopped) {
        this.session = session;
        this.nodes = nodes;
        this.random = random;
        this.stopped = stopped;
        this.writer = new OnceWriter(session);
        this.reader = new ListReader(session);
    }

    @Override
    public void run() {
        openAccounts();
        fill();
        while (!stopped.getAsBoolean()) {
            step();
            Poll.pause(PAUSE);
        }
        writer.repeatOldest();
    }

    /** Every client tries, and one succeeds. */
    private void openAccounts() {
        Map<String, Long> absent = new TreeMap<>();
        Map<String, String> balances = new TreeMap<>();
        for (int i = 0; i < Keys.ACCOUNTS; i++) {
            absent.put(Keys.account(i), 0L);
            balances.put(Keys.account(i), Integer.toString(Keys.BALANCE));
        }
        transact(absent, balances);
    }

    /**
     * Puts enough records between the accounts and the queue that a node reads a list of everything in several pages.
     */
    private void fill() {
        List<Object> puts = new ArrayList<>();
        for (int i = 0; i < Keys.FILLERS; i++) {
            puts.add(Map.of("op", "put", "key", Keys.filler(i), "value", ""));
        }
        Map<String, Object> body = Map.of("then", puts);
        session.retryUntilResponse(node -> node.transactAsync(body, Keys.filler(0), session.timeout()));
    }

    /**
     * Makes all random choices before the first call, so that the same seed gives the same steps whatever the responses
     * are.
     */
    private void step() {
        int kind = random.nextInt(100);
        session.use(random.nextInt(nodes), Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1)));
        int earlier = random.nextInt(OnceWriter.REPEATABLE);
        int from = random.nextInt(Keys.ACCOUNTS);
        int to = (from + random.nextInt(1, Keys.ACCOUNTS)) % Keys.ACCOUNTS;
        int amount = random.nextInt(1, Keys.BALANCE);
        String prefix = random.nextBoolean() ? Keys.BANK : Keys.QUEUE;
        if (kind < 30) {
            transfer(Keys.account(from), Keys.account(to), amount);
        } else if (kind < 47) {
            append();
        } else if (kind < 51) {
            delete(amount);
        } else if (kind < 62) {
            writer.repeat(earlier);
        } else if (kind < 70) {
            reader.pages(prefix, WHOLE, ReadOptions.LINEARIZABLE);
        } else if (kind < 80) {
            reader.pages(prefix, SHORT_PAGE, ReadOptions.LINEARIZABLE);
        } else if (kind < 86) {
            reader.stream(ReadOptions.LINEARIZABLE);
        } else if (kind < 93) {
            reader.pages(prefix, WHOLE, ReadOptions.staleAtLeast(session.seenRevision()));
        } else if (session.earlierRevision() > 0) {
            reader.pages(prefix, WHOLE, ReadOptions.atRevision(session.earlierRevision()));
        }
    }

    private void transfer(String from, String to, int amount) {
        Map<String, Item> bank = new HashMap<>();
        reader.pages(Keys.BANK, WHOLE, ReadOptions.LINEARIZABLE).forEach(item -> bank.put(item.key(), item));
        Item source = bank.get(from);
        Item target = bank.get(to);
        if (source != null && target != null) {
            transact(
                    Map.of(from, source.modRevision(), to, target.modRevision()),
                    Map.of(from, changed(source, -amount), to, changed(target, amount)));
        }
    }

    private static String changed(Item account, int by) {
        return Long.toString(Long.parseLong(account.value()) + by);
    }

    private void transact(Map<String, Long> compared, Map<String, String> puts) {
        List<Object> compare = new ArrayList<>();
        compared.forEach((key, revision) -> compare.add(Map.of("key", key, "mod_revision", revision)));
        List<Object> then = new ArrayList<>();
        puts.forEach((key, value) -> then.add(Map.of("op", "put", "key", key, "value", value)));
        then.add(Map.of("op", "add", "key", Keys.COUNTER, "by", 1));
        Map<String, Object> body = Map.of("compare", compare, "then", then);
        writer.write((node, key) -> node.transactAsync(body, key, session.timeout()), response -> {
            JsonNode done = response.json();
            long count = done.path("results").path(puts.size()).path("value").asLong();
            return new Transaction(compared, puts, done.path("succeeded").asBoolean(), count);
        });
    }

    private void append() {
        String value = Values.of(String.valueOf(session.process()), writer.writes());
        writer.write(
                (node, key) -> node.appendAsync(Keys.QUEUE, value, key, session.timeout()),
                response -> new Append(Keys.QUEUE, value));
    }

    private void delete(int limit) {
        writer.write(
                (node, key) -> node.deleteRangeAsync(Keys.QUEUE, limit, key, session.timeout()),
                response -> new Delete(Keys.QUEUE, limit, response.deleted()));
    }
}
