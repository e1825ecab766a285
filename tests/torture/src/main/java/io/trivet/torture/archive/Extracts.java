package io.trivet.torture.archive;

import io.trivet.torture.archive.Archive.Span;
import io.trivet.torture.archive.Archive.Timeline;
import io.trivet.torture.archive.Samples.Sample;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/**
 * Compares extracts with the cluster's own backups. Neither a revision nor a time names one log index: the next entry may change no record,
 * or be of the same millisecond. So digests are compared only if an extract ends at the backup's index, and otherwise the next backup is
 * tried. Thread-safe.
 */
final class Extracts {
    private static final String REVISION = "--revision";
    private static final String AT = "--at";

    /** How many parts of a run get a comparison. They prefer the two options in turns. */
    private static final int PARTS = 4;

    private static final int TRIES = 4;

    /** A sample, and where the archive has it. */
    private record Covered(Sample sample, Timeline timeline, Span range) {
        /** A range may begin a little after its first entry, and a wrong clock puts an entry's time anywhere. */
        Optional<Instant> time() {
            return sample.proposed()
                    .filter(time -> !time.isBefore(Instant.parse(range.from().time()))
                            && !time.isAfter(Instant.parse(range.to().time())));
        }
    }

    private final Archive archive;
    private final boolean areClocksRight;
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> compared = new ConcurrentSkipListMap<>();

    Extracts(Archive archive, boolean areClocksRight) {
        this.archive = archive;
        this.areClocksRight = areClocksRight;
    }

    /** The last timeline that has a backup's index and revision. A restore and a takeover continue with far higher revisions. */
    static Optional<Timeline> timelineOf(Backup backup, List<Timeline> timelines) {
        return timelines.stream()
                .filter(timeline -> rangeOf(backup, timeline).isPresent())
                .max(Comparator.comparing(Timeline::id));
    }

    private static Optional<Span> rangeOf(Backup backup, Timeline timeline) {
        return timeline.ranges().stream()
                .filter(range -> range.from().index() <= backup.index()
                        && backup.index() <= range.to().index())
                .filter(range -> range.from().revision() <= backup.revision()
                        && backup.revision() <= range.to().revision())
                .findAny();
    }

    /** Compares the archive's latest state with a backup. Returns whether the archive ends at the backup's index. */
    boolean compareLatest(Backup backup, Timeline timeline) {
        return compare(backup, extract(backup, timeline, "--latest"), "--latest");
    }

    /** Compares at some of the samples that the archive has. */
    void compareSome(List<Sample> samples, List<Timeline> timelines) {
        List<Covered> all = new ArrayList<>();
        for (Sample sample : samples) {
            timelineOf(sample.backup(), timelines)
                    .ifPresent(timeline -> all.add(new Covered(
                            sample, timeline, rangeOf(sample.backup(), timeline).orElseThrow())));
        }
        IntStream.range(0, PARTS).parallel().forEach(part -> {
            List<Covered> some = all.subList(all.size() * part / PARTS, all.size() * (part + 1) / PARTS);
            if (!areClocksRight) { // --at may be refused as ambiguous
                compareOneByRevision(some);
            } else if (part % 2 == 0 && !compareOneByRevision(some)) {
                compareOneByTime(some);
            } else if (part % 2 == 1 && !compareOneByTime(some)) {
                compareOneByRevision(some);
            }
        });
    }

    private boolean compareOneByRevision(List<Covered> some) {
        for (Covered one : some.subList(0, Math.min(TRIES, some.size()))) {
            Backup backup = one.sample().backup();
            Backup extract = extract(backup, one.timeline(), REVISION, Long.toString(backup.revision()));
            if (extract.revision() != backup.revision() || extract.index() < backup.index()) {
                violations.add(extract + " is not the last state with the revision of " + backup);
            }
            if (compare(backup, extract, REVISION)) {
                return true;
            }
        }
        return false;
    }

    private boolean compareOneByTime(List<Covered> some) {
        for (Covered one :
                some.stream().filter(any -> any.time().isPresent()).limit(TRIES).toList()) {
            Backup backup = one.sample().backup();
            Instant time = one.time().orElseThrow();
            Backup extract = extract(backup, one.timeline(), AT, time.toString());
            if (extract.index() < backup.index()) {
                violations.add(extract + " lacks entries of " + backup + ", which were proposed until " + time);
            }
            if (compare(backup, extract, AT)) {
                return true;
            }
        }
        return false;
    }

    /** Asks for a revision in a gap, if the timeline has one. */
    void requireRefusal(Timeline timeline) {
        List<Span> ranges = timeline.ranges();
        for (int i = 1; i < ranges.size(); i++) {
            long revision = ranges.get(i).from().revision() - 1;
            if (revision > ranges.get(i - 1).to().revision()) {
                Tool extract = archive.extract(archive.file("gap.trivet"), timeline, REVISION, Long.toString(revision));
                if (extract.exitCode() == 0 || !extract.messages().contains("nearest")) {
                    violations.add("revision " + revision + " is in a gap, and was not refused: " + extract);
                }
                return;
            }
        }
    }

    private Backup extract(Backup backup, Timeline timeline, String... point) {
        Path file = backup.file().resolveSibling(backup.file().getFileName() + ".extract");
        archive.extract(file, timeline, point).checked();
        return Backup.of(file);
    }

    private boolean compare(Backup backup, Backup extract, String option) {
        if (extract.index() != backup.index()) {
            return false;
        }
        compared.merge(option, 1, Integer::sum);
        if (!archive.content(extract.file()).equals(archive.content(backup.file()))) {
            violations.add("with " + option + ", the digest of " + extract + " is not that of " + backup);
        }
        return true;
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /** How many digests were compared, by the option of the extract. */
    @Override
    public String toString() {
        return compared.values().stream().mapToInt(Integer::intValue).sum() + " extracts compared " + compared;
    }
}
