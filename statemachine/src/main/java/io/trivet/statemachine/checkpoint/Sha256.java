package io.trivet.statemachine.checkpoint;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The digest of checkpoints, backups and stores. Stateless. */
public final class Sha256 {
    private Sha256() {}

    /** Returns a new digest. Every JDK has this algorithm. */
    public static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
