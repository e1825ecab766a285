package io.trivet.server.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Password hashes in etcd's format. Stateless. */
public final class Bcrypt {
    /** etcd's default. */
    private static final int COST = 10;

    /** bcrypt ignores the bytes of a password beyond this length. */
    private static final int MAX_BYTES = 72;

    /** Matches hashes up to a cost that takes a few seconds. */
    private static final Pattern HASH = Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-6])\\$[./A-Za-z0-9]{53}");

    private Bcrypt() {}

    public static boolean isHash(byte[] bytes) {
        return HASH.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).matches();
    }

    /** Hashes a password with a new salt. */
    static byte[] hash(String password) {
        return BCrypt.with(LongPasswordStrategies.none()).hash(COST, bytes(password));
    }

    static boolean matches(byte[] hash, String password) {
        return BCrypt.verifyer(null, LongPasswordStrategies.none()).verify(bytes(password), hash).verified;
    }

    private static byte[] bytes(String password) {
        byte[] all = password.getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(all, Math.min(all.length, MAX_BYTES));
    }
}
