package io.trivet.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Keys that are no text. Keys are bytes, nearly always of text in UTF-8, so this client has strings for them. A byte that belongs to no
 * such text stands as one of the characters U+DC80 to U+DCFF, which no text has. So every key that the client returns can be given back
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

    private Keys() {}

    /** The string for a key. */
    public static String of(byte[] key) {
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
     * The bytes of a key.
     *
     * @throws IllegalArgumentException when it has half of a surrogate pair, which stands for nothing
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
                throw new IllegalArgumentException("the key has half of a surrogate pair");
            } else {
                bytes.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
            }
        });
        return bytes.toByteArray();
    }

    private static boolean isSurrogate(int character) {
        return character >= 0xD800 && character <= 0xDFFF;
    }

    /** Whether a key is text, and can stand in JSON as it is. */
    public static boolean isText(String key) {
        return key.codePoints().noneMatch(Keys::isSurrogate);
    }
}
