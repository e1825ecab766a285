package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.trivet.server.config.MemoryBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Reads the lists of a transaction in JSON as a stream, first to count their items, and then to decode one at a time.
 * No tree of the whole body is built.
 */
public final class TransactionLists {
    static final String COMPARE = "compare";
    static final String THEN = "then";
    private static final List<String> NAMES = List.of(COMPARE, "else", THEN);

    /** Each comparison has its key in the request's command, in the log entry, and twice in the applied command. */
    private static final int KEY_COPIES = 4;

    private static final Pattern KEY_FIELD = Pattern.compile("key|prefix|start|end");

    private static final JsonMapper MAPPER = JsonObject.mapper(Long.MAX_VALUE);

    /** Reads an item from its first token to its last. */
    @FunctionalInterface
    private interface ItemReader {
        void read(String list, int index, JsonParser json) throws IOException;
    }

    private final byte[] body;
    private long parts;

    /**
     * Counts the parts of a body, and stops at the limit.
     *
     * @throws ProblemException as {@link PartLimit#check}, or 400 if the body is not an object with lists of objects
     */
    public TransactionLists(byte[] body, PartLimit limit) {
        this.body = body;
        read((list, index, json) -> {
            parts += skip(list, index, json);
            limit.check(index + 1L, parts);
        });
    }

    /** The memory of the decoded transaction, in units of {@link MemoryBudget#TRANSACTION_PART_BYTES}. */
    public long parts() {
        return parts;
    }

    /** Decodes each item, and passes it on with the name of its list. */
    void forEach(BiConsumer<String, JsonObject> action) {
        read((list, index, json) -> action.accept(list, JsonObject.item(list, index, json.readValueAsTree())));
    }

    private void read(ItemReader reader) {
        JsonObject.read(body, MAPPER, "", json -> {
            for (String list = json.nextFieldName(); list != null; list = json.nextFieldName()) {
                if (!NAMES.contains(list)) {
                    throw JsonObject.malformed(
                            JsonObject.shown(list) + " is not known here; known are " + String.join(", ", NAMES));
                } else if (json.nextToken() != JsonToken.START_ARRAY) {
                    throw JsonObject.malformed(list + " must be a list of objects");
                }
                for (int index = 0; json.nextToken() != JsonToken.END_ARRAY; index++) {
                    if (!json.isExpectedStartObjectToken()) {
                        throw JsonObject.malformed(list + "[" + index + "] must be an object");
                    }
                    reader.read(list, index, json);
                }
            }
            return this;
        });
    }

    /** Skips an item, and returns its parts. In {@code compare}, each value but the key or range becomes a comparison. */
    private static long skip(String list, int index, JsonParser json) throws IOException {
        boolean compares = list.equals(COMPARE);
        long comparisons = 0;
        long keyBytes = 0;
        for (int depth = 1, tokens = 1; depth > 0; tokens++) {
            JsonToken token = json.nextToken();
            if (tokens > JsonObject.MAX_TOKENS) {
                throw JsonObject.malformed(list + "[" + index + "] has too many fields or elements");
            } else if (token.isStructStart()) {
                depth++;
            } else if (token.isStructEnd()) {
                depth--;
            } else if (compares
                    && token.isScalarValue()
                    && json.getParsingContext().inObject()) {
                if (KEY_FIELD.matcher(json.currentName()).lookingAt()) {
                    keyBytes += json.getText().getBytes(StandardCharsets.UTF_8).length;
                } else {
                    comparisons++;
                }
            }
        }
        if (comparisons <= 1) {
            return 1;
        }
        long repeated = (comparisons - 1) * keyBytes; // the body has it only once
        return comparisons + KEY_COPIES * repeated / MemoryBudget.TRANSACTION_PART_BYTES;
    }
}
