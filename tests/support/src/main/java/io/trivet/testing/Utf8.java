package io.trivet.testing;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Keys and values that tests write as text. */
public final class Utf8 {
    private Utf8() {}

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public static String base64(String text) {
        return Base64.getEncoder().encodeToString(bytes(text));
    }
}
