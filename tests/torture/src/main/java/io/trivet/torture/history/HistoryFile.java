package io.trivet.torture.history;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Histories as files with one JSON object on each line, as described in docs/torture.md. */
public final class HistoryFile {

    private static final ObjectMapper JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            .build();
    private static final ObjectReader TREE = JSON.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** A line is not an operation, which the message names; or the file is not text. */
    public static final class FormatException extends IOException {
        FormatException(String message) {
            super(message);
        }
    }

    private HistoryFile() {}

    /** Writes a history, ordered by the start of the operations. */
    public static void write(Path file, Collection<Operation> operations) throws IOException {
        List<Operation> ordered = new ArrayList<>(operations);
        ordered.sort(Comparator.comparingLong(Operation::start));
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (Operation operation : ordered) {
                out.write(JSON.writeValueAsString(encode(operation)));
                out.newLine();
            }
        }
    }

    /**
     * Reads a history; skips empty lines and ignores unknown fields.
     *
     * @throws FormatException when a line is not an operation
     */
    public static List<Operation> read(Path file) throws IOException {
        List<Operation> operations = new ArrayList<>();
        int number = 0;
        try (BufferedReader in = Files.newBufferedReader(file)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                number++;
                if (!line.isBlank()) {
                    operations.add(decode(line, number));
                }
            }
        } catch (MalformedInputException e) {
            throw new FormatException("it is not UTF-8");
        }
        return operations;
    }

    private static ObjectNode encode(Operation operation) {
        ObjectNode line = JSON.valueToTree(operation);
        line.put("op", lower(operation.op())).put("outcome", lower(operation.outcome()));
        return operation.end() == Operation.NEVER ? line.without("end") : line;
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static Operation decode(String text, int number) throws FormatException {
        JsonNode tree;
        try {
            tree = TREE.readTree(text);
        } catch (IOException e) {
            throw new FormatException("line " + number + " is not JSON");
        }
        if (!tree.isObject()) {
            throw new FormatException("line " + number + " is not a JSON object");
        }
        return new Line(tree, number).decode();
    }

    /** One line; its errors name its number. */
    private record Line(JsonNode tree, int number) {

        Operation decode() throws FormatException {
            Kind op = oneOf(Kind.values(), "op");
            Outcome outcome = oneOf(Outcome.values(), "outcome");
            boolean hasResponse = outcome == Outcome.OK;
            String value = text("value");
            Boolean found = flag("found");
            Boolean succeeded = flag("succeeded");
            if (op == Kind.WRITE && value == null) {
                throw wrong("a write needs \"value\"");
            } else if (op == Kind.CAS && hasResponse && succeeded == null) {
                throw wrong("a cas that was answered needs \"succeeded\"");
            } else if (op == Kind.CAS && text("from") == null && text("to") == null) {
                throw wrong("a cas needs \"from\" or \"to\"");
            } else if (op == Kind.READ && hasResponse && found == null && value == null) {
                throw wrong("a read that was answered needs \"found\" or \"value\"");
            } else if (op == Kind.READ && hasResponse && Boolean.FALSE.equals(found) && value != null) {
                throw wrong("a read found nothing and has a \"value\"");
            }
            if (op == Kind.READ && hasResponse && found == null) {
                found = true;
            }
            long start = required("start");
            long end = outcome == Outcome.UNKNOWN ? Operation.NEVER : required("end");
            if (end < start) {
                throw wrong("\"end\" comes before \"start\"");
            }
            JsonNode key = tree.get("key");
            if (key == null || !key.isTextual()) {
                throw wrong("\"key\" is not a string");
            }
            String node = text("node");
            return Operation.asked((int) number("process"), node == null ? "" : node, key.textValue(), op, start)
                    .value(value)
                    .exchange(text("from"), text("to"))
                    .found(found)
                    .succeeded(succeeded)
                    .revisions(number("revision"), number("store_revision"))
                    .scope(Boolean.TRUE.equals(flag("stale")), number("at_revision"), number("min_revision"))
                    .ended(outcome, end)
                    .build();
        }

        private FormatException wrong(String what) {
            return new FormatException("line " + number + ": " + what);
        }

        private <E extends Enum<E>> E oneOf(E[] values, String field) throws FormatException {
            String text = text(field);
            for (E value : values) {
                if (lower(value).equals(text)) {
                    return value;
                }
            }
            throw wrong("\"" + field + "\" is none of "
                    + Arrays.stream(values).map(HistoryFile::lower).toList());
        }

        private @Nullable String text(String field) throws FormatException {
            return get(field, JsonNode::isValueNode, "is not a string")
                    .map(JsonNode::asText)
                    .orElse(null);
        }

        private @Nullable Boolean flag(String field) throws FormatException {
            return get(field, JsonNode::isBoolean, "is neither true nor false")
                    .map(JsonNode::booleanValue)
                    .orElse(null);
        }

        private long required(String field) throws FormatException {
            if (!tree.hasNonNull(field)) {
                throw wrong("\"" + field + "\" is missing");
            }
            return number(field);
        }

        private long number(String field) throws FormatException {
            Predicate<JsonNode> isLong = value -> value.isIntegralNumber() && value.canConvertToLong();
            return get(field, isLong, "is not a whole number")
                    .map(JsonNode::longValue)
                    .orElse(0L);
        }

        /** Empty for a field that is absent or null. */
        private Optional<JsonNode> get(String field, Predicate<JsonNode> hasType, String otherwise)
                throws FormatException {
            if (tree.hasNonNull(field) && !hasType.test(tree.get(field))) {
                throw wrong("\"" + field + "\" " + otherwise);
            }
            return Optional.ofNullable(tree.get(field)).filter(value -> !value.isNull());
        }
    }
}
