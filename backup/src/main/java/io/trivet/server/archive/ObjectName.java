package io.trivet.server.archive;

import io.trivet.server.archive.bucket.Bucket;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.function.IOBiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The name of an object:
 *
 * <pre>
 * TIMELINE/base/END-RANDOM.trivet.age
 * TIMELINE/log/DAY/AFTER-END-RANDOM.log.age
 * </pre>
 *
 * <p>END is {@code INDEX.TERM.MILLIS-rREVISION-TIME}, with {@code u} for {@code r} if the revision is an upper bound. DAY keeps directories
 * small. RANDOM keeps two archivers from overwriting each other's objects. It is a {@link #fingerprint} and a {@link #writer}.
 * Unencrypted objects lack {@code .age}.
 *
 * @param after the index of the entry before a segment's first. A base has no entries, so this is the index of its end
 */
public record ObjectName(TimelineId timeline, long after, Point end, String random, boolean isEncrypted) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern FORM =
            Pattern.compile("(?<timeline>[^/]+/[^/]+)/(?:base/|log/[0-9-]+/(?<after>[0-9]+)-)"
                    + "(?<index>[0-9]+)\\.(?<term>[0-9]+)\\.(?<millis>[0-9]+)-(?<exact>[ru])(?<revision>[0-9]+)-(?<time>[0-9T.]+Z)"
                    + "-(?<random>[0-9a-f]{8})\\.(?:trivet|log)(?<age>\\.age)?");
    private static final SecureRandom RANDOM = new SecureRandom();

    public static ObjectName ofBase(TimelineId timeline, Point end, boolean isEncrypted) {
        return ofSegment(timeline, end.index(), end, isEncrypted);
    }

    public static ObjectName ofSegment(TimelineId timeline, long after, Point end, boolean isEncrypted) {
        return new ObjectName(timeline, after, end, HexFormat.of().toHexDigits(RANDOM.nextInt()), isEncrypted);
    }

    /** Returns this name with the start of RANDOM replaced by up to eight hex digits. */
    public ObjectName withRandomPrefix(String digits) {
        return new ObjectName(timeline, after, end, digits + random.substring(digits.length()), isEncrypted);
    }

    /** Returns null if the text is not a name that an archiver generates. */
    public static @Nullable ObjectName parse(String text) {
        Matcher form = FORM.matcher(text);
        TimelineId timeline = form.matches() ? TimelineId.parse(form.group("timeline")) : null;
        if (timeline == null) {
            return null;
        }
        try {
            Stamp stamp = new Stamp(number(form, "index"), number(form, "term"), number(form, "millis"));
            Instant time = TIME.parse(form.group("time"), Instant::from);
            Point end = new Point(
                    stamp, number(form, "revision"), form.group("exact").equals("r"), time);
            long after = form.group("after") == null ? stamp.index() : number(form, "after");
            ObjectName name = new ObjectName(timeline, after, end, form.group("random"), form.group("age") != null);
            return after <= stamp.index() && name.toString().equals(text) ? name : null;
        } catch (NumberFormatException | DateTimeException e) {
            return null;
        }
    }

    /** Returns a listing callback that parses the names and skips foreign objects. */
    public static Bucket.Listing listing(IOBiConsumer<ObjectName, Bucket.Item> receiver) {
        return listing(receiver, fork -> {});
    }

    /** Returns a listing callback that parses the names of objects and forks, and skips foreign objects. */
    public static Bucket.Listing listing(IOBiConsumer<ObjectName, Bucket.Item> receiver, Consumer<Fork> forks) {
        return item -> {
            ObjectName name = parse(item.name());
            if (name != null) {
                receiver.accept(name, item);
            } else {
                Optional.ofNullable(Fork.parse(item.name())).ifPresent(forks);
            }
        };
    }

    /** A start key for listings, which sorts just before the bases at or after an index. */
    public static String basesFrom(TimelineId timeline, long index) {
        return String.format(Locale.ROOT, "%s/base/%012d", timeline, index);
    }

    /** The directory of the segments of one day. */
    public static String day(TimelineId timeline, Instant time) {
        return timeline + "/log/" + LocalDate.ofInstant(time, ZoneOffset.UTC) + "/";
    }

    /** A start key for listings, which sorts before a day's segments after an index, and before those of later days. */
    public static String segmentsFrom(TimelineId timeline, Instant time, long after) {
        return String.format(Locale.ROOT, "%s%012d", day(timeline, time), after);
    }

    private static long number(Matcher form, String group) {
        return Long.parseLong(form.group(group));
    }

    /** The fingerprint of the recipients that the object is encrypted for. */
    public String fingerprint() {
        return random.substring(0, 4);
    }

    /**
     * Identifies the archiver from its start until it exits or leaves the timeline. Releases before 0.9.0 generate one
     * for each object.
     */
    public String writer() {
        return random.substring(4);
    }

    public static String newWriter() {
        return HexFormat.of().toHexDigits((short) RANDOM.nextInt());
    }

    public boolean isBase() {
        return after == end.index();
    }

    /** The name without {@code .age}. */
    String plain() {
        String tail = String.format(
                Locale.ROOT,
                "%012d.%d.%d-%s%d-%s-%s",
                end.index(),
                end.stamp().term(),
                end.stamp().wallMillis(),
                end.isExact() ? "r" : "u",
                end.revision(),
                TIME.format(end.time()),
                random);

        return isBase()
                ? timeline + "/base/" + tail + ".trivet"
                : segmentsFrom(timeline, end.time(), after) + "-" + tail + ".log";
    }

    @Override
    public String toString() {
        return plain() + (isEncrypted ? ".age" : "");
    }
}
