package io.trivet.server.archive;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names one history of a cluster: {@code CLUSTER/INCARNATION-N}. A restore, a takeover and an empty cluster each start
 * a new incarnation.
 *
 * @param number begins at 1, and rises when the incarnation loses entries that were already archived
 */
public record TimelineId(String cluster, String incarnation, int number) {
    private static final Pattern FORM =
            Pattern.compile("(?:=(\\.[\\w.-]*)|([\\w-][\\w.-]*))/([0-9a-z]+)-([1-9][0-9]{0,8})");

    /** Returns null if the text is not a timeline ID. */
    public static @Nullable TimelineId parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return null;
        }
        String cluster = form.group(1) == null ? form.group(2) : form.group(1);
        return new TimelineId(cluster, form.group(3), Integer.parseInt(form.group(4)));
    }

    /**
     * The name prefix of all objects of a cluster. A leading dot is escaped, so that a cluster called {@code ..} does
     * not name a parent directory.
     */
    public static String prefix(String cluster) {
        return (cluster.startsWith(".") ? "=" : "") + cluster + "/";
    }

    /** The name prefix of this timeline's objects. */
    public String prefix() {
        return this + "/";
    }

    public boolean succeeds(TimelineId other) {
        return cluster.equals(other.cluster) && incarnation.equals(other.incarnation) && number > other.number;
    }

    @Override
    public String toString() {
        return prefix(cluster) + incarnation + "-" + number;
    }
}
