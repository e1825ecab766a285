package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.fail;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.history.History;
import io.trivet.torture.history.HistoryChecker;
import io.trivet.torture.history.RevisionCount;
import java.util.List;

/** Fails a test with what was violated, in words an operator can use. */
final class Verdict {

    private static final int SHOWN = 8;

    private Verdict() {}

    static void assertCorrect(History history) {
        assertNone("every answer is within the contract", history.complaints());
        assertNone("the history has no violation", HistoryChecker.check(history.operations()));
        System.out.println("  checked: " + history.summary());
    }

    /** Reads every key through every node first. */
    static void assertNothingLost(LocalCluster cluster, History history) {
        Restarts.readAll(cluster, history);
        assertCorrect(history);
    }

    /** The same for a history that has all writes of the cluster, so that it explains the revision. */
    static void assertNothingLostOrRepeated(LocalCluster cluster, History history) {
        assertNothingLost(cluster, history);
        assertNone("revisions count the writes", RevisionCount.check(history, Restarts.revision(cluster)));
    }

    static void assertNone(String expectation, List<String> found) {
        if (found.isEmpty()) {
            return;
        }
        List<String> shown = found.subList(0, Math.min(SHOWN, found.size()));
        fail("expected that " + expectation + ", but found " + found.size() + ":\n  " + String.join("\n  ", shown));
    }
}
