package io.trivet.server.cli.process;

import io.trivet.client.Keys;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The charset in which commands print text. It is that of their arguments, so a printed key can be passed to the next command. */
public record LocaleCharset(Charset charset) {
    public static final LocaleCharset UTF_8 = new LocaleCharset(StandardCharsets.UTF_8);

    private static final Pattern ESCAPE = Pattern.compile("\\\\u([0-9a-f]{4})");

    /** Without a locale the JVM has ASCII. Then {@link Decoding} refuses all other arguments, so UTF-8 cannot be misread. */
    public static LocaleCharset ofProcess() {
        Charset charset = Decoding.charset();
        return charset.equals(StandardCharsets.US_ASCII) ? UTF_8 : new LocaleCharset(charset);
    }

    /** Encodes text. A character that the charset lacks is escaped as in JSON. */
    public byte[] encode(String text) {
        return escape(text).getBytes(charset);
    }

    /** The bytes that name a key in an argument; null if the charset has none. */
    public byte @Nullable [] encodeKey(String key) {
        if (isUtf8()) {
            return Keys.bytes(key);
        }
        return has(key) ? key.getBytes(charset) : null;
    }

    /** Returns a writer that encodes as {@link #encode} does, and flushes each line. */
    public PrintWriter writer(OutputStream stream) {
        Writer escaping = new OutputStreamWriter(stream, charset) {
            @Override
            public void write(String text, int offset, int length) throws IOException {
                String escaped = escape(text.substring(offset, offset + length));
                super.write(escaped, 0, escaped.length());
            }
        };
        return new PrintWriter(escaping, true);
    }

    /** Whether a text has one of the escapes that {@link #encode} writes. */
    boolean hasEscape(String text) {
        return !isUtf8()
                && ESCAPE.matcher(text)
                        .results()
                        .anyMatch(escape -> !has(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }

    /**
     * Whether an argument's bytes are more likely UTF-8, as {@code get} and jq print it in any locale. In GBK, common words happen
     * to be valid UTF-8 too. But they then have as many characters.
     */
    boolean looksLikeUtf8(String argument) {
        String other = Keys.of(argument.getBytes(charset));
        return has(argument)
                && Keys.isText(other)
                && other.codePoints().count() < argument.codePoints().count();
    }

    private boolean isUtf8() {
        return charset.equals(StandardCharsets.UTF_8);
    }

    /** An encoder alone cannot tell: some map two characters to the same bytes. */
    private boolean has(String text) {
        return new String(text.getBytes(charset), charset).equals(text);
    }

    private String escape(String text) {
        if (isUtf8() || has(text)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        text.codePoints().mapToObj(Character::toString).forEach(character -> {
            if (has(character)) {
                escaped.append(character);
            } else {
                character.chars().forEach(unit -> escaped.append(String.format(Locale.ROOT, "\\u%04x", unit)));
            }
        });
        return escaped.toString();
    }
}
