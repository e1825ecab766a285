package io.trivet.server.auth;

import io.trivet.statemachine.checkpoint.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The secrets of tokens: {@code trivet_ID_RANDOM}. A node looks the token up by the id. The rest has 256 random bits,
 * so it is safe to store a plain hash. Stateless.
 */
public final class Secrets {
    private static final String PREFIX = "trivet_";
    private static final int ID_BYTES = 8;
    static final int RANDOM_BYTES = 32;
    private static final Pattern FORM = Pattern.compile(PREFIX + "([0-9a-f]{16})_[A-Za-z0-9_-]{43}");
    private static final SecureRandom RANDOM = new SecureRandom();

    private Secrets() {}

    public static String newId() {
        return HexFormat.of().formatHex(random(ID_BYTES));
    }

    /** Generates the secret of a token. */
    public static String create(String id) {
        return of(id, random(RANDOM_BYTES));
    }

    /** @param key 32 bytes that cannot be guessed */
    static String of(String id, byte[] key) {
        return PREFIX + id + "_" + Base64.getUrlEncoder().withoutPadding().encodeToString(key);
    }

    static byte[] random(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    /** The token id in a secret; null if the text does not have the form of a secret. */
    static @Nullable String id(String secret) {
        Matcher matcher = FORM.matcher(secret);
        return matcher.matches() ? matcher.group(1) : null;
    }

    public static byte[] hash(String secret) {
        return Sha256.digest().digest(secret.getBytes(StandardCharsets.UTF_8));
    }
}
