package io.trivet.torture;

import io.trivet.torture.LeaderWatch.LeaderSpan;
import io.trivet.torture.Timeline.Second;
import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.history.Operation;
import java.util.List;
import java.util.Map;

/**
 * The results of a run. Times are by {@link System#nanoTime()}.
 *
 * @param start when the clients began
 * @param end when they stopped
 * @param operations all operations, including the last reads through every node
 * @param faults the faults that were injected
 * @param notRun the requested faults that did not happen, with the reason
 * @param leaderSpans which nodes led when
 * @param checks the violations of each check; empty when it holds
 * @param notes further figures, one line each
 */
record TortureResult(
        Torture options,
        long start,
        long end,
        List<Operation> operations,
        List<FaultEvent> faults,
        Map<String, String> notRun,
        List<LeaderSpan> leaderSpans,
        Map<String, List<String>> checks,
        List<String> notes) {

    boolean holds() {
        return checks.values().stream().allMatch(List::isEmpty);
    }

    List<Second> timeline() {
        return Timeline.of(operations, start, end);
    }
}
