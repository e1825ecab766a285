package io.trivet.torture.archive;

import io.trivet.torture.archive.Archive.Span;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the gaps that no compaction of the log explains. */
final class Gaps {
    private static final Pattern SNAPSHOT = Pattern.compile("(?:saved a|loaded the) snapshot at index ([0-9]+)");

    private Gaps() {}

    /**
     * A node compacts its log only up to a snapshot. The archiver learns of that before it takes the base that ends the gap.
     * A base that was already under way splits the gap in two.
     *
     * @param logLines of all nodes
     */
    static List<String> unexplained(List<Span> gaps, List<String> logLines) {
        NavigableSet<Long> snapshots = new TreeSet<>();
        for (String line : logLines) {
            Matcher snapshot = SNAPSHOT.matcher(line);
            if (snapshot.find()) {
                snapshots.add(Long.parseLong(snapshot.group(1)));
            }
        }
        List<Span> compacted = gaps.stream()
                .filter(gap -> !snapshots
                        .subSet(gap.from().index(), true, gap.to().index(), true)
                        .isEmpty())
                .toList();
        return gaps.stream()
                .filter(gap -> compacted.stream().noneMatch(other -> other.equals(gap) || areAdjacent(gap, other)))
                .map(gap -> "the archive has a gap from index " + gap.from().index() + " to "
                        + gap.to().index() + ", where no node has a snapshot")
                .toList();
    }

    private static boolean areAdjacent(Span one, Span other) {
        return one.to().index() == other.from().index()
                || other.to().index() == one.from().index();
    }
}
