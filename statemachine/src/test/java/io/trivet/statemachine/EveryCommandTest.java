package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.WatchedRecords.Seen;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import io.trivet.statemachine.storage.Migration;
import io.trivet.testing.Rounds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replicas with different lives apply one {@link MixedLog}, and must stay equal: one is left alone, one is reopened after every entry, one is
 * loaded from checkpoints, and one gets many entries at once. Their cached counts and their watchers must agree with a plain scan. A log
 * goes on until the store has accepted every kind of command, so a kind without a generator fails the test.
 */
class EveryCommandTest {
    private static final int MOST_ENTRIES = 2_000;

    @TempDir
    private Path folder;

    private int folders;

    @Test
    @Tag("gate")
    void when_aLogHasEveryCommand_then_replicasStayEqual() {
        run(TestLog.seed(), 0);
    }

    @Test
    @Tag("release:store")
    void when_aLongLogHasEveryCommand_then_replicasStayEqual() {
        long seed = TestLog.seed();
        for (int round = 0; round < Rounds.count(1); round++) {
            run(seed + round, 300);
        }
    }

    private void run(long seed, int leastEntries) {
        try (Replicas replicas = new Replicas(new Random(seed))) {
            replicas.run(leastEntries);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("replay with -Dtrivet.seed=" + seed, e);
        }
    }

    private Path newFolder() {
        return folder.resolve("store" + folders++);
    }

    private static Store open(Path directory) {
        return Store.open(directory, "test", Rows.SMALL);
    }

    private final class Replicas implements AutoCloseable {
        private final Random random;
        private final Store alone = open(newFolder());
        private final Store loaded = open(newFolder());
        private final Store batched = open(newFolder());
        private final Path reopenedFolder = newFolder();
        private Store reopened = open(reopenedFolder);
        private final WatchedRecords aloneWatcher = new WatchedRecords(alone);
        private final WatchedRecords loadedWatcher = new WatchedRecords(loaded);
        private final WatchedRecords batchedWatcher = new WatchedRecords(batched);
        private final List<Entry> batch = new ArrayList<>();
        private final List<String> batchOutcomes = new ArrayList<>();
        private final Set<Class<?>> missing = new HashSet<>();

        /** Whether {@link #loaded} misses entries until its next checkpoint. */
        private boolean isBehind;

        Replicas(Random random) {
            this.random = random;
            Stream.of(Command.class, MigrationStep.class, AccountChange.class)
                    .forEach(kinds -> missing.addAll(List.of(kinds.getPermittedSubclasses())));
        }

        void run(int leastEntries) {
            MixedLog log = new MixedLog(random, alone);
            for (int entries = 0; entries < leastEntries || !missing.isEmpty(); entries++) {
                assertTrue(
                        entries < MOST_ENTRIES, () -> "MixedLog has no generator that gets these accepted: " + missing);
                Entry entry = log.next(this::isWanted);
                List<Write> writes = ProposalCodec.decode(entry.data()).writes();
                try {
                    apply(entry, writes);
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError(
                            "after entry " + entry.index() + ", which begins with " + writes.get(0), e);
                }
            }
        }

        private void apply(Entry entry, List<Write> writes) {
            boolean keepsClock = alone.level() >= Level.CLUSTER_TIME;
            List<Outcome> outcomes = alone.apply(List.of(entry)).get(0);
            // An archive links a backup to the log by these.
            assertEquals(List.of(entry.index(), entry.term()), List.of(alone.appliedIndex(), alone.appliedTerm()));
            assertTrue(!keepsClock || alone.wallMillis() == ProposalCodec.wallMillis(entry.data()), "the clock");
            assertEquals(alone.revision(), alone.revisionUpTo(entry.index()));
            for (int i = 0; i < writes.size(); i++) {
                tickOff(writes.get(i).command(), outcomes.get(i));
            }
            String expected = encoded(outcomes);
            List<Object> state = state(alone);
            requireAsScanned(alone, aloneWatcher);

            assertEquals(expected, encoded(reopened.apply(List.of(entry)).get(0)), "outcomes after reopening");
            reopened.close();
            reopened = open(reopenedFolder);
            assertEquals(state, state(reopened), "the reopened store");

            load(entry, expected, state);
            applyInBatches(entry, expected, state);
        }

        private void load(Entry entry, String expected, List<Object> state) {
            if (!isBehind) {
                assertEquals(expected, encoded(loaded.apply(List.of(entry)).get(0)), "outcomes after a checkpoint");
                isBehind = random.nextInt(10) == 0;
            } else if (random.nextInt(3) == 0) {
                Path checkpoint = newFolder();
                alone.checkpoint(checkpoint);
                loaded.replaceWith(checkpoint);
                assertEquals(state, state(loaded), "the store from a checkpoint");
                requireAsScanned(loaded, loadedWatcher);
                isBehind = false;
            }
        }

        private void applyInBatches(Entry entry, String expected, List<Object> state) {
            batch.add(entry);
            batchOutcomes.add(expected);
            if (random.nextInt(6) == 0) {
                List<String> outcomes = batched.apply(batch).stream()
                        .map(EveryCommandTest::encoded)
                        .toList();
                assertEquals(batchOutcomes, outcomes, "outcomes of a batch");
                assertEquals(state, state(batched), "the store that gets batches");
                requireAsScanned(batched, batchedWatcher);
                batch.clear();
                batchOutcomes.clear();
            }
        }

        private void tickOff(Command command, Outcome outcome) {
            if (!(outcome instanceof Outcome.NotPossible || outcome instanceof Outcome.Replayed)) {
                kinds(command).forEach(missing::remove);
            }
        }

        private boolean isWanted(Command command) {
            if (command instanceof Command.RaiseLevel && alone.level() < Level.NEWEST) {
                return true;
            } else if (command.equals(MixedLog.DELETE_ALL) && alone.migration() == null) {
                return missing.stream().anyMatch(MigrationStep.class::isAssignableFrom);
            }
            return kinds(command).stream().anyMatch(missing::contains);
        }

        /** A count refreshes the cache. So it is left out at random, for the cache to see several entries at once. */
        private void requireAsScanned(Store store, WatchedRecords watcher) {
            NavigableMap<byte[], Seen> scanned = WatchedRecords.scan(store);
            assertTrue(scanned.equals(watcher.records()), "a watcher has other records than the store");
            assertEquals(scanned.size(), store.keys(), "the number of keys");
            if (random.nextInt(Migration.isPartial(store.migration()) ? 6 : 2) == 0) {
                byte[] start = MixedLog.oneOfManyKeys(random.nextInt(MixedLog.MANY_KEYS / 2));
                assertEquals(scanned.size(), Rows.count(store, KeyRange.ALL), "the count of all keys");
                assertEquals(scanned.tailMap(start).size(), Rows.count(store, new KeyRange(start, null)), "a count");
            }
        }

        @Override
        public void close() {
            List.of(alone, reopened, loaded, batched).forEach(Store::close);
        }
    }

    private static List<Class<?>> kinds(Command command) {
        if (command instanceof Command.Migrate migrate) {
            return List.of(command.getClass(), migrate.step().getClass());
        } else if (command instanceof Command.ChangeAccounts accounts) {
            return List.of(command.getClass(), accounts.change().getClass());
        }
        return List.of(command.getClass());
    }

    /** The digest of all rows, and what the store has in memory beside them. */
    private static List<Object> state(Store store) {
        return Arrays.asList(
                Rows.hex(store.view(StoreView::digest)),
                store.time(),
                store.appliedIndex(),
                store.revision(),
                store.compactedRevision(),
                store.firstChange(),
                store.clientCompacted(),
                store.wallMillis(),
                store.level(),
                store.membership(),
                store.tokens().keySet(),
                store.accounts().revision(),
                store.accounts().requirement(),
                store.oldestOutcomeAge(store.time().millis()),
                store.migration() == null);
    }

    /** Outcomes hold arrays, which are compared by their content here. */
    private static String encoded(List<Outcome> outcomes) {
        return Rows.hex(OutcomeCodec.encode(outcomes));
    }
}
