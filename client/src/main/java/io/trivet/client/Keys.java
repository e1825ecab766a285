package io.trivet.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Converts binary keys. The cluster stores keys as bytes, and this client represents them as strings. A byte that is not valid UTF-8
 * becomes one of the characters U+DC80 to U+DCFF, which no valid text contains. So every key that the client returns can be passed back
 * to it.
 *
 * <pre>{@code
 * byte[] id = {(byte) 0xC3, 0x28};
 * client.put(Keys.of(id), "a value");
 * byte[] same = Keys.bytes(client.list(Range.all()).items().get(0).key());
 * }</pre>
 *
 * <p>Python does the same with file names (PEP 383).
 */
public final class Keys {
    private static final int ESCAPE = 0xDC00;

    /** What a string gets in place of bytes that are not UTF-8. */
    private static final int REPLACEMENT = 0xFFFD;

    private Keys() {}

    /** Returns the string for a key's bytes. */
    public static String of(byte[] key) {
        String text = new String(key, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(key);
        CharBuffer out = CharBuffer.allocate(key.length);
        CoderResult result = decoder.decode(in, out, true);
        while (result.isError()) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (ESCAPE | (in.get() & 0xFF)));
            }
            result = decoder.reset().decode(in, out, true);
        }
        return out.flip().toString();
    }

    /**
     * Returns the bytes of a key.
     *
     * @throws IllegalArgumentException if it has an unpaired surrogate that represents no byte
     */
    public static byte[] bytes(String key) {
        if (isText(key)) {
            return key.getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(key.length());
        key.codePoints().forEach(character -> {
            if (character >= ESCAPE + 0x80 && character <= ESCAPE + 0xFF) {
                bytes.write(character);
            } else if (isSurrogate(character)) {
                throw new IllegalArgumentException("a text has half of a surrogate pair");
            } else {
                bytes.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
            }
        });
        return bytes.toByteArray();
    }

    private static boolean isSurrogate(int character) {
        return character >= 0xD800 && character <= 0xDFFF;
    }

    /** Returns whether a key's bytes are valid UTF-8. */
    public static boolean isText(String key) {
        for (int i = 0; i < key.length(); ) {
            int character = key.codePointAt(i);
            if (isSurrogate(character)) {
                return false;
            }
            i += Character.charCount(character);
        }
        return true;
    }
}
