package io.trivet.server.http.message;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntPredicate;

/** Percent-decoding to bytes (RFC 3986, section 2.1). Nothing is normalised, and no character is special. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** Decodes a part of a path, in which a plus sign is a plus sign. */
    public static byte[] decodePath(String raw) {
        return decode(raw, false);
    }

    /** Decodes a name or value of a query, in which a plus sign is a space, as in forms. */
    static byte[] decodeQuery(String raw) {
        return decode(raw, true);
    }

    /** Encodes a part of a path, except for slashes and unreserved characters (RFC 3986, section 2.3). */
    public static String encodePath(byte[] bytes) {
        return encode(bytes, c -> (c < 0x80 && Character.isLetterOrDigit(c)) || "-._~/".indexOf(c) >= 0);
    }

    /** @param isPlain whether a byte, from 0 to 255, is left unencoded */
    public static String encode(byte[] bytes, IntPredicate isPlain) {
        StringBuilder text = new StringBuilder(bytes.length);
        for (byte b : bytes) {
            if (isPlain.test(b & 0xFF)) {
                text.append((char) b);
            } else {
                text.append(String.format(Locale.ROOT, "%%%02X", b));
            }
        }
        return text.toString();
    }

    private static byte[] decode(String raw, boolean plusIsSpace) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(raw.length());
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%') {
                bytes.write(octet(raw, i));
                i += 2;
            } else if (c == '+' && plusIsSpace) {
                bytes.write(' ');
            } else if (c <= 0xFF) {
                bytes.write(c); // the parser has turned each byte into one character
            } else {
                bytes.writeBytes(String.valueOf(c).getBytes(StandardCharsets.UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    private static int octet(String raw, int percent) {
        if (percent + 2 >= raw.length()
                || !HexFormat.isHexDigit(raw.charAt(percent + 1))
                || !HexFormat.isHexDigit(raw.charAt(percent + 2))) {
            throw ErrorResponses.badRequest(
                    "bad_percent_encoding", "a percent sign must be followed by two hexadecimal digits");
        }
        return HexFormat.fromHexDigits(raw, percent + 1, percent + 3);
    }
}
