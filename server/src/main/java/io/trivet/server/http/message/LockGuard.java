package io.trivet.server.http.message;

import io.trivet.statemachine.command.HeldLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code Kv-Lock}: a write that is applied only while a lock is held. */
public final class LockGuard {
    private static final String HEADER = "Kv-Lock";
    private static final Pattern FORM =
            Pattern.compile("([^;,\\s]+)\\s*;\\s*token\\s*=\\s*\"?([1-9][0-9]{0,17})\"?", Pattern.CASE_INSENSITIVE);

    private LockGuard() {}

    public static boolean isIn(Request request) {
        return request.header(HEADER) != null;
    }

    /** The lock that must be held; null without the header. */
    public static @Nullable HeldLock of(Request request) {
        String header = request.singleHeader(HEADER);
        if (header == null) {
            return null;
        }
        Matcher matcher = FORM.matcher(header.strip());
        if (!matcher.matches()) {
            throw ErrorResponses.badRequest(
                    "invalid_header",
                    HEADER
                            + " must be the key of a lock, encoded as in a path, and its token, such as jobs/nightly;token=43");
        }
        byte[] key = request.checkedKey(PercentEncoding.decodePath(matcher.group(1)));
        return new HeldLock(key, Long.parseLong(matcher.group(2)));
    }
}
