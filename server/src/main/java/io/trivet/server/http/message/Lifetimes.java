package io.trivet.server.http.message;

import io.trivet.statemachine.command.Lifetime;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the lifetime of a record from a request: {@code Kv-Ttl} and {@code Kv-Lease}, or {@code ttl} and {@code lease}
 * in JSON.
 */
public final class Lifetimes {
    private static final String TTL = "Kv-Ttl";
    private static final String LEASE = "Kv-Lease";
    private static final Duration MIN_TTL = Duration.ofMillis(1);
    private static final Duration MAX_TTL = Duration.ofDays(3_650);
    /** Any positive long: etcd and its clients choose IDs too. */
    private static final Pattern ID = Pattern.compile("[0-7]?\\p{XDigit}{1,15}");

    private Lifetimes() {}

    public static Lifetime of(Request request) {
        String ttl = request.singleHeader(TTL);
        String lease = request.singleHeader(LEASE);
        if (ttl != null && lease != null) {
            throw ErrorResponses.badRequest("conflicting_headers", TTL + " does not go with " + LEASE);
        }
        return of(TTL, ttl, lease);
    }

    static Lifetime of(JsonObject json) {
        String ttl = json.text("ttl");
        String lease = json.text("lease");
        if (ttl != null && lease != null) {
            throw json.wrong("ttl", "does not go with lease");
        }
        return of("ttl", ttl, lease);
    }

    private static Lifetime of(String name, @Nullable String ttl, @Nullable String lease) {
        if (lease != null) {
            return new Lifetime.OfLease(leaseId(lease));
        } else if (ttl == null) {
            return Lifetime.FOREVER;
        }
        return ttl.equals("keep") ? Lifetime.KEPT : new Lifetime.Ttl(ttlMillis(name, ttl));
    }

    /** @param name the name of the field or header, for the error message */
    public static long ttlMillis(String name, String text) {
        return Request.duration(name, text, MIN_TTL, MAX_TTL).toMillis();
    }

    /** @throws ProblemException 404 if the text is not an id, as there is no such lease */
    public static long leaseId(String text) {
        if (!ID.matcher(text).matches()) {
            throw ErrorResponses.leaseNotFound();
        }
        return Long.parseLong(text, 16);
    }

    public static String text(long leaseId) {
        return Long.toHexString(leaseId);
    }
}
