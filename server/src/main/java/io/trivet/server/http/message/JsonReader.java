package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.google.common.base.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Reads a body that must be one JSON object, and says what is wrong with its encoding or its syntax. {@link JsonObject} and {@link
 * JsonFields} check the fields.
 */
final class JsonReader {
    /** Reads the object from a parser that is positioned before it. */
    interface Content<T> {
        T read(JsonParser json) throws IOException;
    }

    private JsonReader() {}

    /** Creates a parser factory with no limit on the length of strings, as the size of the body is limited already. */
    static JsonFactory parsers(int maxDigits) {
        return JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(Integer.MAX_VALUE)
                        .maxNumberLength(maxDigits)
                        .build())
                .build();
    }

    /** @param malformed creates the exception from a description of the error */
    static <T> T read(
            byte[] body, JsonFactory parsers, Content<T> content, Function<String, ProblemException> malformed) {
        String text = text(body, malformed);
        try (JsonParser json = parsers.createParser(text)) {
            T object = content.read(json);
            if (json.nextToken() != null) {
                throw malformed.apply("the body goes on behind the object; send one object at a time");
            }
            return object;
        } catch (StreamConstraintsException e) {
            throw malformed.apply(
                    String.valueOf(e.getOriginalMessage()).startsWith("Number")
                            ? "a number has more than "
                                    + parsers.streamReadConstraints().getMaxNumberLength() + " digits"
                            : "the JSON is nested too deeply");
        } catch (JsonProcessingException e) {
            String message = String.valueOf(e.getOriginalMessage());
            throw malformed.apply(
                    message.startsWith("Duplicate field")
                            ? "a field is given twice: " + JsonMistakes.excerpt(message.substring(16))
                            : JsonMistakes.inObject(text, e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(byte[] body, Function<String, ProblemException> malformed) {
        Charset charset = JsonEncoding.of(body);
        ByteBuffer bytes = ByteBuffer.wrap(body);
        String text;
        try {
            text = charset.equals(StandardCharsets.UTF_8) && Utf8.isWellFormed(body)
                    ? new String(body, charset) // a decoder makes two copies, of twice the size
                    : charset.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw malformed.apply("the body is not valid " + charset + " from byte " + (bytes.position() + 1)
                    + " on; text in another encoding, such as Latin-1, has to be sent as UTF-8");
        }
        text = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
        if (!text.startsWith("{")) {
            throw malformed.apply(JsonMistakes.inPlaceOfObject(text));
        }
        return text;
    }

    /** @param wrong creates the exception from what is wrong with the field that has this text */
    static byte[] utf8(String text, Function<String, ProblemException> wrong) {
        try {
            int unused = Utf8.encodedLength(text); // throws where getBytes would write a question mark
            return text.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw wrong.apply("holds half of a surrogate pair, which is no character");
        }
    }
}
