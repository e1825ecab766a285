package io.trivet.server.auth;

import io.trivet.statemachine.command.KeyRange;
import java.nio.charset.StandardCharsets;

/** Formats keys and ranges for messages about missing permissions. Stateless. */
public final class KeyText {
    private static final int MAX_LENGTH = 200;

    private KeyText() {}

    public static String of(KeyRange range) {
        byte[] start = range.start();
        byte[] end = range.end();
        if (end == null) {
            return start.length == 0 ? "all keys" : "the keys from " + quoted(start) + " on";
        } else if (range.isKey()) {
            return "the key " + quoted(start);
        } else if (range.isPrefix()) {
            return "the prefix " + quoted(start);
        }
        return "the keys from " + quoted(start) + " to " + quoted(end);
    }

    public static String quoted(byte[] key) {
        return quoted(new String(key, StandardCharsets.UTF_8));
    }

    static String quoted(String text) {
        return "'" + (text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "…" : text) + "'";
    }
}
