package io.trivet.client.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/** Holds the client's one mapper. Creating it takes longer than a get or a put, which have no JSON and never load this class. */
public final class JsonCodec {
    /** A value has up to 16 MiB, and a third more in base64. */
    private static final int MAX_TEXT = 24 << 20;

    /** The mapper's errors must not quote a body, which may contain a secret. */
    private static final ObjectMapper MAPPER =
            new ObjectMapper(factory().disable(JsonParser.Feature.INCLUDE_SOURCE_IN_LOCATION));

    private JsonCodec() {}

    private static JsonFactory factory() {
        try {
            return Constraints.factory();
        } catch (NoClassDefFoundError e) { // Jackson before 2.15 reads texts of any length
            return new JsonFactory();
        }
    }

    /** A separate class, because it cannot be loaded with older versions of Jackson. */
    private static final class Constraints {
        static JsonFactory factory() {
            return JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(MAX_TEXT)
                            .build())
                    .build();
        }
    }

    public static JsonNode read(byte[] json) throws IOException {
        return MAPPER.readTree(json);
    }

    public static byte[] write(JsonNode json) throws JsonProcessingException {
        return MAPPER.writeValueAsBytes(json);
    }
}
