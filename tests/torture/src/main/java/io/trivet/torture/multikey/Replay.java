package io.trivet.torture.multikey;

import io.trivet.torture.multikey.Call.Append;
import io.trivet.torture.multikey.Call.Delete;
import io.trivet.torture.multikey.Call.Listing;
import io.trivet.torture.multikey.Call.Put;
import io.trivet.torture.multikey.Call.Repeat;
import io.trivet.torture.multikey.Call.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the responses are possible with one correct copy of the data. Every write was retried until it got a
 * response, so all writes and their revisions are known. They are replayed in that order on a map, and each response
 * must match the map at its revision. The order must also agree with real time. A write that was sent again after its
 * response must get the same response.
 */
public final class Replay {

    private static final int SHOWN_RECORDS = 3;

    private final NavigableMap<String, Item> records = new TreeMap<>();
    private final Map<String, Call> lastChanges = new HashMap<>();
    private final Map<Long, Map<String, Optional<String>>> written = new HashMap<>();
    private final Set<String> reported = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private @Nullable Call lastWrite;

    private Replay() {}

    /** Describes every violation, with the calls that show it. Empty when the responses are correct. */
    public static List<String> check(Collection<Call> calls) {
        Replay replay = of(calls);
        replay.checkRealTime(calls);
        return replay.violations;
    }

    /** What each revision has changed: the new values by key, empty for what was deleted. */
    public static Map<Long, Map<String, Optional<String>>> written(Collection<Call> calls) {
        return of(calls).written;
    }

    private static Replay of(Collection<Call> calls) {
        Replay replay = new Replay();
        calls.stream()
                .sorted(Comparator.comparingLong(Call::revision)
                        .thenComparing(call -> !call.action().hasChanged()))
                .forEach(replay::next);
        return replay;
    }

    /** How many calls of each kind there are, in words. */
    public static String summary(Collection<Call> calls) {
        return String.format(
                Locale.ROOT,
                "on several keys: %,d transactions, %,d appends, %,d range deletes, %,d repeated writes, %,d lists",
                count(calls, Transaction.class),
                count(calls, Append.class),
                count(calls, Delete.class),
                count(calls, Repeat.class),
                count(calls, Listing.class));
    }

    private static long count(Collection<Call> calls, Class<? extends Call.Action> kind) {
        return calls.stream().map(Call::action).filter(kind::isInstance).count();
    }

    private void next(Call call) {
        if (call.action().hasChanged()) {
            if (lastWrite != null && lastWrite.revision() == call.revision()) {
                violations.add("two writes share a revision: {" + lastWrite + "} and {" + call + "}");
            }
            lastWrite = call;
        }
        if (call.action() instanceof Transaction transaction) {
            transact(call, transaction);
        } else if (call.action() instanceof Put put) {
            changed(call, put.key(), Optional.of(put.value()));
        } else if (call.action() instanceof Append append) {
            String digits = String.format(Locale.ROOT, "%020d", call.revision());
            put(call, append.prefix() + digits, append.value());
        } else if (call.action() instanceof Delete delete) {
            delete(call, delete);
        } else if (call.action() instanceof Listing list) {
            compare(call, list);
        } else if (call.action() instanceof Repeat repeat) {
            compare(call, repeat);
        }
    }

    private void put(Call call, String key, String value) {
        records.put(key, new Item(key, value, call.revision()));
        changed(call, key, Optional.of(value));
    }

    private void changed(Call call, String key, Optional<String> value) {
        lastChanges.put(key, call);
        written.computeIfAbsent(call.revision(), revision -> new HashMap<>()).put(key, value);
    }

    private void transact(Call call, Transaction transaction) {
        String changed = transaction.compared().entrySet().stream()
                .filter(compared -> modRevision(compared.getKey()) != compared.getValue())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
        if (transaction.succeeded() && changed != null) {
            violations.add("a transaction succeeded although " + changed + " had changed: {" + call + "}; "
                    + lastChange(changed));
        } else if (!transaction.succeeded() && changed == null) {
            violations.add("a transaction did not succeed although nothing had changed: {" + call + "}");
        }
        if (!transaction.succeeded()) {
            return;
        }
        Item counter = records.get(Keys.COUNTER);
        long count = counter == null ? 1 : Long.parseLong(counter.value()) + 1;
        if (count != transaction.count()) {
            violations.add("transaction number " + count + " was counted as number " + transaction.count() + ": {"
                    + call + "}; " + lastChange(Keys.COUNTER));
        }
        transaction.puts().forEach((key, value) -> put(call, key, value));
        put(call, Keys.COUNTER, Long.toString(transaction.count()));
    }

    private long modRevision(String key) {
        Item item = records.get(key);
        return item == null ? 0 : item.modRevision();
    }

    private void delete(Call call, Delete delete) {
        List<String> gone = List.copyOf(of(delete.prefix()).keySet());
        gone = gone.subList(0, Math.min(delete.limit(), gone.size()));
        if (gone.size() != delete.deleted()) {
            violations.add("a delete should have found " + gone.size() + " records: {" + call + "}");
        }
        for (String key : gone) {
            records.remove(key);
            changed(call, key, Optional.empty());
        }
    }

    private NavigableMap<String, Item> of(String prefix) {
        return records.subMap(prefix, true, prefix + Character.MAX_VALUE, false);
    }

    private void compare(Call call, Listing list) {
        long minRevision = Math.max(list.options().minRevision(), list.options().revision());
        if (call.revision() < minRevision) {
            violations.add("a list is older than revision " + minRevision + ", which was asked for: {" + call + "}");
        }
        Map<String, Item> right = of(list.prefix());
        if (list.items().equals(List.copyOf(right.values()))) {
            return;
        }
        Map<String, Item> shown = new HashMap<>();
        list.items().forEach(item -> shown.put(item.key(), item));
        Set<String> keys = new TreeSet<>(shown.keySet());
        keys.addAll(right.keySet());
        keys.removeIf(key -> Objects.equals(shown.get(key), right.get(key)));
        if (keys.isEmpty()) {
            violations.add("a list is not sorted or has a key twice: {" + call + "}");
        }
        List<String> wrong = keys.stream()
                .map(key -> key + " is " + described(shown.get(key)) + " and should be " + described(right.get(key))
                        + ", " + lastChange(key))
                .filter(reported::add)
                .toList();
        if (!wrong.isEmpty()) {
            violations.add("a list is wrong" + sums(list, right) + ": {" + call + "}: "
                    + String.join("; ", wrong.subList(0, Math.min(SHOWN_RECORDS, wrong.size()))));
        }
    }

    private void compare(Call call, Repeat repeat) {
        Call first = repeat.first();
        if (call.revision() != first.revision() || !repeat.again().equals(first.action())) {
            violations.add("a repeated write was not answered as before: {" + first + "} and {" + call + "}");
        }
    }

    private static String described(@Nullable Item item) {
        return item == null ? "absent" : item.toString();
    }

    private static String sums(Listing list, Map<String, Item> right) {
        if (!Keys.BANK.startsWith(list.prefix()) || sum(list.items()) == sum(right.values())) {
            return "";
        }
        return ", the accounts hold " + sum(list.items()) + " in all and should hold " + sum(right.values());
    }

    private static long sum(Collection<Item> bank) {
        return bank.stream()
                .filter(item -> item.key().startsWith(Keys.BANK) && !item.key().equals(Keys.COUNTER))
                .mapToLong(item -> Long.parseLong(item.value()))
                .sum();
    }

    private String lastChange(String key) {
        Call call = lastChanges.get(key);
        return call == null ? "nobody had written it" : "last changed by {" + call + "}";
    }

    /** A response must reflect every call that completed before its own call was sent. */
    private void checkRealTime(Collection<Call> calls) {
        List<Call> ended = new ArrayList<>(calls);
        ended.sort(Comparator.comparingLong(Call::end));
        List<Call> sent = new ArrayList<>(calls);
        sent.sort(Comparator.comparingLong(Call::start));
        Call newest = null;
        int next = 0;
        for (Call call : sent) {
            for (; ended.get(next).end() < call.start(); next++) {
                if (newest == null || ended.get(next).revision() > newest.revision()) {
                    newest = ended.get(next);
                }
            }
            long minRevision =
                    newest == null ? 0 : newest.revision() + (call.action().hasChanged() ? 1 : 0);
            if (call.isLinearizable() && call.revision() < minRevision) {
                violations.add("a call does not reflect what was answered before: {" + call + "} was sent after {"
                        + newest + "}");
            }
        }
    }
}
