package io.trivet.server.archive;

import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records that a cluster has left a timeline, because a copy of it archives there too. Neither can prove that it is the
 * original, so each records only which objects are its own. All data is in the name, so reading it needs no private
 * key:
 *
 * <pre>TIMELINE/log/fork-PROVED-LAST-WRITER-to-NUMBER.txt</pre>
 *
 * <p>The name sorts after all day directories, so each listing of the log finds it. Releases before 0.9.0 ignore it.
 *
 * @param proved the objects that end up to this index belong to the cluster that left
 * @param last the objects of this {@link ObjectName#writer} that end up to this index also belong to it
 * @param successor the timeline in which that cluster continues
 */
public record Fork(TimelineId timeline, long proved, long last, String writer, TimelineId successor) {
    private static final Pattern FORM = Pattern.compile(
            "([^/]+/[^/]+)/log/fork-([0-9]{1,18})-([0-9]{1,18})-([0-9a-f]{4})-to-([1-9][0-9]{0,8})\\.txt");

    /** Returns null if the text is not the name of a fork. */
    public static @Nullable Fork parse(String text) {
        Matcher form = FORM.matcher(text);
        TimelineId timeline = form.matches() ? TimelineId.parse(form.group(1)) : null;
        if (timeline == null) {
            return null;
        }
        return new Fork(
                timeline,
                Long.parseLong(form.group(2)),
                Long.parseLong(form.group(3)),
                form.group(4),
                new TimelineId(timeline.cluster(), timeline.incarnation(), Integer.parseInt(form.group(5))));
    }

    /**
     * The index up to which a timeline is common to all clusters that have left it, or {@code Long.MAX_VALUE} if none
     * has left.
     */
    public static long common(Collection<Fork> forks, TimelineId timeline) {
        return forks.stream()
                .filter(fork -> fork.timeline.equals(timeline))
                .mapToLong(Fork::proved)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether an object is proved to belong to the cluster that left. */
    public boolean claims(ObjectName name) {
        return name.timeline().equals(timeline)
                && name.end().index() <= (name.writer().equals(writer) ? last : proved);
    }

    @Override
    public String toString() {
        return timeline.prefix() + "log/fork-" + proved + "-" + last + "-" + writer + "-to-" + successor.number()
                + ".txt";
    }
}
