package io.trivet.torture.history;

import io.trivet.torture.linearizability.LinearizabilityChecker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Checks whether a history is possible with one correct copy of the data:
 *
 * <ul>
 *   <li>Each key is linearizable.
 *   <li>Every write with a revision has its own one, and a write that was declared not applied is never seen.
 *   <li>The order of revisions agrees with real time, across all keys.
 *   <li>Every response with a revision of the store shows the last write of its key up to there. This includes reads of
 *       the past, and of a node that may lag behind.
 * </ul>
 */
public final class HistoryChecker {

    private static final int NEIGHBOURS = 4;

    private HistoryChecker() {}

    /**
     * Describes every violation, each with the history of its key around that revision. Empty for a correct history.
     */
    public static List<String> check(Collection<Operation> operations) {
        List<String> report = new ArrayList<>(LinearizabilityChecker.check(operations));
        report.addAll(checkRevisions(operations));
        return report;
    }

    /** The violations that can be found by the revisions alone. */
    static List<String> checkRevisions(Collection<Operation> operations) {
        Timeline timeline = new Timeline(operations);
        List<Violation> violations = new ArrayList<>(timeline.violations());
        List<Operation> present = operations.stream()
                .filter(StateChecks::showsState)
                .filter(response -> response.atRevision() == 0 && !response.stale())
                .toList();
        violations.addAll(RealTimeOrder.check(timeline.writes(), present));
        violations.addAll(StateChecks.check(timeline, operations));
        return violations.stream()
                .map(violation -> explain(violation, timeline))
                .toList();
    }

    private static String explain(Violation violation, Timeline timeline) {
        StringBuilder text = new StringBuilder(violation.what());
        text.append("\n    history of ").append(violation.key()).append(" around revision ");
        text.append(violation.revision()).append(':');
        StateChecks.around(timeline, violation, NEIGHBOURS)
                .values()
                .forEach(write -> text.append("\n      ").append(write));
        List<Operation> open = timeline.unplacedOf(violation.key());
        text.append("\n      and ").append(open.size()).append(" of unknown outcome or revision");
        open.stream().limit(NEIGHBOURS).forEach(write -> text.append("\n      ").append(write));
        return text.toString();
    }
}
