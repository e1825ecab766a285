package io.trivet.bench.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Takes an answer apart: {@code kvs[0].key} to {@code a}, for every field that it has. */
final class Fields {

    private static final int LONGEST = 100;
    private static final Pattern ADDRESS = Pattern.compile("http://[0-9.]+:\\d+");
    private static final Set<String> UNORDERED = Set.of("leases", "keys");

    private final Numbers numbers;
    private final Map<String, String> all = new LinkedHashMap<>();

    private Fields(Numbers numbers) {
        this.numbers = numbers;
    }

    static Map<String, String> of(Message answer, Numbers numbers) {
        Fields fields = new Fields(numbers);
        fields.add("", answer);
        return fields.all;
    }

    static Map<String, String> of(JsonNode answer, Numbers numbers) {
        Fields fields = new Fields(numbers);
        fields.add("", answer);
        return fields.all;
    }

    private void add(String path, Message message) {
        message.getAllFields().forEach((field, value) -> {
            String name = path + field.getName();
            if (field.isRepeated()) {
                List<?> values = ordered(field.getName(), (List<?>) value);
                for (int i = 0; i < values.size(); i++) {
                    add(name + "[" + i + "]", field, values.get(i));
                }
            } else {
                add(name, field, value);
            }
        });
        message.getUnknownFields().asMap().keySet().forEach(number -> all.put(path + "field " + number, "unknown"));
    }

    /** Some lists have no order. */
    private static List<?> ordered(String name, List<?> values) {
        return UNORDERED.contains(name)
                ? values.stream().sorted(Comparator.comparing(Fields::text)).toList()
                : values;
    }

    private static String text(Object value) {
        return value instanceof ByteString bytes ? TextFormat.escapeBytes(bytes) : value.toString();
    }

    private void add(String path, FieldDescriptor field, Object value) {
        if (value instanceof Message message) {
            all.put(path, "{}");
            add(path + ".", message);
        } else if (value instanceof ByteString bytes) {
            all.put(path, brief(TextFormat.escapeBytes(bytes)));
        } else if (field.getJavaType() == FieldDescriptor.JavaType.LONG) {
            all.put(path, numbers.toScript(path, (Long) value));
        } else {
            all.put(path, brief(value.toString()));
        }
    }

    private void add(String path, JsonNode json) {
        if (json.isObject()) {
            all.put(path, "{}");
            json.properties().forEach(field -> add(path + "." + field.getKey(), field.getValue()));
        } else if (json.isArray()) {
            all.put(path, "[]");
            List<JsonNode> values = new ArrayList<>();
            json.forEach(values::add);
            List<?> inOrder = ordered(path.substring(path.lastIndexOf('.') + 1), values);
            for (int i = 0; i < inOrder.size(); i++) {
                add(path + "[" + i + "]", (JsonNode) inOrder.get(i));
            }
        } else if (json.isTextual() && json.textValue().matches("-?\\d{1,19}|1\\d{19}")) {
            String text = json.textValue();
            long number = text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text);
            all.put(path, '"' + numbers.toScript(path, number) + '"');
        } else {
            all.put(path, brief(json.toString()));
        }
    }

    private static String brief(String whole) {
        String text = ADDRESS.matcher(whole).replaceAll("an address");
        return text.length() <= LONGEST
                ? text
                : text.substring(0, LONGEST) + "… " + text.length() + " characters, hash " + text.hashCode();
    }
}
