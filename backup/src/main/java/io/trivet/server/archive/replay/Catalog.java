package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.Fork;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.failure.ExitCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result of listing an archive once. Memory use grows with bases, gaps and days, not with segments. Not
 * thread-safe.
 */
public final class Catalog {
    /** One day's directory of segments, which hold the entries after index {@code after} and up to {@code last}. */
    record Day(String prefix, long after, long last) {
        Day join(Day other) {
            return new Day(prefix, Math.min(after, other.after), Math.max(last, other.last));
        }
    }

    /** Stand-ins for the prefixes that names lack when the URL points inside an archive, and not at its root. */
    private static final List<String> INNER = List.of("c/", "c/i-1/", "c/i-1/base/", "c/i-1/log/");

    private static final int MAX_HINTS = 5;

    private final String url;
    private final Map<TimelineId, Timeline> timelines = new HashMap<>();
    private final Map<TimelineId, Map<String, Day>> days = new HashMap<>();
    private final Map<TimelineId, Timeline> whole = new HashMap<>();
    private final List<Fork> forks = new ArrayList<>();
    private final Predicate<ObjectName> shown;
    private final BiConsumer<ObjectName, Bucket.Item> observer;
    private long highestRevision;

    /** The URLs of the archives that foreign objects belong to. */
    private final Set<String> elsewhere = new TreeSet<>();

    private Catalog(String url, Predicate<ObjectName> shown, BiConsumer<ObjectName, Bucket.Item> observer) {
        this.shown = shown;
        this.observer = observer;
        this.url = url.replaceFirst("/+$", "");
    }

    /** @throws ArchiveException also if there is no archive at the URL */
    public static Catalog read(Bucket bucket, Predicate<ObjectName> shown) throws ArchiveException {
        return read(bucket, shown, (name, item) -> {});
    }

    /** @param observer receives each name that passes the filter */
    static Catalog read(Bucket bucket, Predicate<ObjectName> shown, BiConsumer<ObjectName, Bucket.Item> observer)
            throws ArchiveException {
        Catalog catalog = new Catalog(bucket.toString(), shown, observer);
        Bucket.Listing objects = ObjectName.listing(catalog::add, catalog.forks::add);
        Archive.list(bucket, "", item -> {
            objects.accept(item);
            if (catalog.whole.isEmpty() && catalog.elsewhere.size() < MAX_HINTS) {
                catalog.findRoot(item.name());
            }
        });
        if (catalog.whole.isEmpty()) {
            throw catalog.elsewhere.isEmpty()
                    ? new ArchiveException(
                            ExitCode.BACKUP,
                            "there is no archive at " + bucket + "; use the URL of archive run, and check that it runs")
                    : new ArchiveException(
                            ExitCode.CONFIGURATION,
                            bucket + " is not the root of an archive; use " + String.join(" or ", catalog.elsewhere));
        }
        return catalog;
    }

    private void add(ObjectName name, Bucket.Item item) {
        String text = item.name();
        whole.computeIfAbsent(name.timeline(), Timeline::new).add(name, item.bytes());
        highestRevision = Math.max(highestRevision, name.end().revision());
        if (!shows(name)) {
            return;
        }
        timelines.computeIfAbsent(name.timeline(), Timeline::new).add(name, item.bytes());
        observer.accept(name, item);
        if (!name.isBase()) {
            Day day = new Day(
                    text.substring(0, text.lastIndexOf('/') + 1),
                    name.after(),
                    name.end().index());
            days.computeIfAbsent(name.timeline(), id -> new HashMap<>()).merge(day.prefix(), day, Day::join);
        }
    }

    private void findRoot(String foreign) {
        for (int slash = foreign.indexOf('/'); slash >= 0; slash = foreign.indexOf('/', slash + 1)) {
            if (ObjectName.parse(foreign.substring(slash + 1)) != null) {
                elsewhere.add(url + "/" + foreign.substring(0, slash));
            }
        }
        for (String lost : INNER) {
            if (ObjectName.parse(lost + foreign) != null) {
                long levels = lost.chars().filter(letter -> letter == '/').count();
                String root = url.replaceFirst("(^|/)[^/]+(/[^/]+){" + (levels - 1) + "}$", "");
                elsewhere.add(root.isEmpty() || root.equals(url) ? url + "/..".repeat((int) levels) : root);
            }
        }
    }

    boolean shows(ObjectName name) {
        return shown.test(name);
    }

    List<Fork> forks() {
        return List.copyOf(forks);
    }

    /** The timelines in which clusters have continued after a fork of this one. They may have no objects yet. */
    public List<TimelineId> successors(TimelineId timeline) {
        return forks.stream()
                .filter(fork -> fork.timeline().equals(timeline))
                .map(Fork::successor)
                .distinct()
                .toList();
    }

    /** The timelines with all their objects, including those that the filter hides. Never empty. */
    public List<Timeline> whole() {
        return byEnd(whole.values());
    }

    /** The timelines with only the objects that pass the filter. */
    List<Timeline> timelines() {
        return byEnd(timelines.values());
    }

    /** A timeline with only the objects that pass the filter, which may be none. */
    public Timeline timeline(TimelineId id) {
        return timelines.getOrDefault(id, new Timeline(id));
    }

    private static List<Timeline> byEnd(Collection<Timeline> timelines) {
        return timelines.stream()
                .sorted(Comparator.comparing((Timeline timeline) -> Points.time(Objects.requireNonNull(timeline.end())))
                        .thenComparing(timeline -> timeline.id().toString()))
                .toList();
    }

    /** @param wanted a timeline ID, or a substring of exactly one */
    TimelineId find(String wanted) throws ArchiveException {
        List<Timeline> all = Stream.concat(
                        whole().stream().map(Timeline::id), forks.stream().map(Fork::successor))
                .distinct()
                .map(this::timeline)
                .toList();
        String part = wanted.strip().replaceFirst("/$", "");
        List<Timeline> found = all.stream()
                .filter(timeline -> timeline.id().toString().equals(part))
                .toList();
        if (found.isEmpty()) {
            found = all.stream()
                    .filter(timeline ->
                            timeline.id().toString().toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT)))
                    .toList();
        }
        if (found.isEmpty()) {
            throw choice("no timeline is called '" + wanted + "'", all);
        } else if (found.size() > 1) {
            throw choice(found.size() + " timelines match '" + wanted + "'", found);
        }
        return found.get(0).id();
    }

    static ArchiveException choice(String problem, List<Timeline> candidates) {
        StringBuilder message = new StringBuilder(problem + "; trivet status shows a cluster's timeline; choose one:");
        for (Timeline timeline : candidates) {
            List<Range> ranges = timeline.ranges();
            message.append("\n  --timeline ").append(timeline.id()).append("  ");
            message.append(
                    ranges.isEmpty()
                            ? "has no base"
                            : Points.text(ranges.get(0).start()) + " to "
                                    + Points.text(Points.end(ranges.get(ranges.size() - 1))));
        }
        return new ArchiveException(ExitCode.CONFIGURATION, message.toString());
    }

    Collection<Day> days(TimelineId timeline) {
        return days.getOrDefault(timeline, Map.of()).values();
    }

    /** The highest revision in any timeline, under any cluster name: a restore may have renamed the cluster. */
    long highestRevision() {
        return highestRevision;
    }
}
