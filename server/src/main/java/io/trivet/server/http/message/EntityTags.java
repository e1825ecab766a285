package io.trivet.server.http.message;

import com.google.common.primitives.Longs;
import io.trivet.statemachine.command.Condition;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The conditional headers (RFC 9110, sections 8.8.3 and 13.1). A record's entity tag is its modRevision in quotes. Any
 * other tag is legal, but matches nothing.
 */
public final class EntityTags {
    /** An element of a list, which may be empty (RFC 9110, section 5.6.1.2). */
    private static final Pattern LIST_MEMBER =
            Pattern.compile("\\G[ \\t]*(?:(W/)?\"([\\x21\\x23-\\x7E\\x80-\\xFF]*)\"[ \\t]*)?(?:,|\\z)");

    private static final Pattern OURS = Pattern.compile("[1-9][0-9]{0,18}");
    private static final Pattern WEAK = Pattern.compile("W/(\"[^\"]*\")");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}");

    private EntityTags() {}

    public static String of(long modRevision) {
        return "\"" + modRevision + "\"";
    }

    /** Parses the condition of a write. At most one of the two headers may be present. */
    public static Condition condition(@Nullable String ifMatch, @Nullable String ifNoneMatch) {
        if (ifMatch != null && ifNoneMatch != null) {
            throw ErrorResponses.badRequest("conflicting_headers", "give either If-Match or If-None-Match");
        } else if (ifMatch != null) {
            // Strong comparison: a weak tag matches nothing.
            return isAny(ifMatch)
                    ? new Condition.Exists()
                    : new Condition.RevisionIn(revisions("If-Match", ifMatch, false));
        } else if (ifNoneMatch != null) {
            return isAny(ifNoneMatch)
                    ? new Condition.Absent()
                    : new Condition.RevisionNotIn(revisions("If-None-Match", ifNoneMatch, true));
        }
        return Condition.ALWAYS;
    }

    /** Explains in one sentence why a condition does not hold. */
    public static String refusal(@Nullable String ifMatch) {
        Matcher weak = WEAK.matcher(ifMatch == null ? "" : ifMatch);
        if (weak.find()) {
            return "If-Match never holds for a weak entity tag such as " + weak.group() + ", which a proxy makes of "
                    + weak.group(1) + " when it compresses";
        }
        return "the key's current record is not what the condition asks for";
    }

    private static boolean isAny(String header) {
        return header.strip().equals("*");
    }

    private static Set<Long> revisions(String name, String header, boolean weakToo) {
        Set<Long> revisions = new HashSet<>();
        boolean hasTags = false;
        int end = 0;
        for (Matcher member = LIST_MEMBER.matcher(header); member.find(); end = member.end()) {
            String tag = member.group(2);
            if (tag == null) {
                continue;
            }
            hasTags = true;
            // A number that is too large for a long matches nothing.
            Long revision = OURS.matcher(tag).matches() ? Longs.tryParse(tag) : null;
            if (revision != null && (weakToo || member.group(1) == null)) {
                revisions.add(revision);
            }
        }
        if (!hasTags || end < header.length()) {
            throw malformed(name, header);
        }
        return revisions;
    }

    /** The error for a malformed header. Usually the quotes are missing, because a shell has removed them. */
    private static ProblemException malformed(String name, String header) {
        Matcher number = NUMBER.matcher(header);
        String example = number.find() ? number.group() : "12";
        return ErrorResponses.badRequest(
                "invalid_header",
                name + " must be * alone, or entity tags in double quotes: " + name + ": \"" + example + "\"");
    }
}
