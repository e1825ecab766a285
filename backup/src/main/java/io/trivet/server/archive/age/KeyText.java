package io.trivet.server.archive.age;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the kinds of keys that users may supply. */
final class KeyText {
    static final String PUBLIC = "age1";
    static final String PRIVATE = "AGE-SECRET-KEY-1";
    static final String TYPO = "has a typo or is incomplete: its checksum is wrong";

    private static final int PUBLIC_LENGTH = 62;
    private static final Pattern SSH = Pattern.compile("^(sk-)?(ssh|ecdsa)-|begin (openssh|rsa) private key");
    private static final Pattern PLUGIN = Pattern.compile("^age-plugin-|^age1[a-z-]+1");

    private KeyText() {}

    /** Removes the quotes and invisible characters around a key. */
    static String clean(String text) {
        return text.replaceAll("^[\\h\\v\\p{Cf}\"']+|[\\h\\v\\p{Cf}\"']+$", "");
    }

    /** Whether a text contains a private key, in which case no message may quote it. */
    static boolean isSecret(String text) {
        return text.toUpperCase(Locale.ROOT).contains("SECRET-KEY-");
    }

    /**
     * For a key that {@code age} supports and Trivet does not, returns the end of a sentence that says so. Returns null
     * for any other text.
     */
    static @Nullable String unsupported(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        boolean mayBeTypo = lower.length() == PUBLIC_LENGTH && lower.startsWith(PUBLIC); // such as 1 for l
        String kind;
        if (mayBeTypo) {
            return null;
        } else if (lower.startsWith("age1pq1") || lower.startsWith("age-secret-key-pq-")) {
            kind = "a post-quantum key";
        } else if (PLUGIN.matcher(lower).find()) {
            kind = "a key of an age plugin";
        } else if (SSH.matcher(lower).find()) {
            kind = "an SSH key";
        } else {
            return null;
        }
        return "is " + kind + ", but only the X25519 keys of age-keygen are supported";
    }
}
