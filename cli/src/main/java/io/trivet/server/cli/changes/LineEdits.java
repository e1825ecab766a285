package io.trivet.server.cli.changes;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.List;
import java.util.concurrent.CancellationException;

/**
 * Finds the edits between two texts in bounded time. The search for the fewest edits takes quadratic time if there are many, so it gets
 * a budget of steps. Without a result by then, one edit replaces everything from the first to the last line that differs.
 */
final class LineEdits implements DiffAlgorithmListener {
    private static final long STEPS_PER_LINE = 200;
    private static final long MAX_STEPS = 5_000_000;

    private long stepsLeft;

    private LineEdits(int lines) {
        stepsLeft = Math.min(lines * STEPS_PER_LINE, MAX_STEPS);
    }

    static Patch<String> between(List<String> before, List<String> after) {
        LineEdits search = new LineEdits(before.size() + after.size());
        try {
            return DiffUtils.diff(before, after, new MyersDiff<String>(search::compare), search);
        } catch (CancellationException e) {
            return oneEdit(before, after);
        }
    }

    private static Patch<String> oneEdit(List<String> before, List<String> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && before.reversed().get(tail).equals(after.reversed().get(tail))) {
            tail++;
        }
        Patch<String> patch = new Patch<>();
        patch.addDelta(new ChangeDelta<>(
                new Chunk<>(head, before.subList(head, before.size() - tail)),
                new Chunk<>(head, after.subList(head, after.size() - tail))));
        return patch;
    }

    private boolean compare(String line, String other) {
        spend(1);
        return line.equals(other);
    }

    /** Each round of the search extends one more path than the last. */
    @Override
    public void diffStep(int round, int maxRounds) {
        spend(round);
    }

    private void spend(int steps) {
        stepsLeft -= steps;
        if (stepsLeft < 0) {
            throw new CancellationException();
        }
    }

    @Override
    public void diffStart() {}

    @Override
    public void diffEnd() {}
}
