package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CharMatcher;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.trivet.etcd.Compare;
import io.trivet.etcd.Compare.CompareTarget;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a message in JSON means what it says, and prepares it for protobuf's parser. That parser alone takes a
 * number for base64, a list for its only element and any number for an enum, and misses most repeated fields. Stateless.
 */
final class GatewayFields {
    /** PHP's client adds this field to its requests, as PHP would encode one without fields as a list. */
    private static final String PHP_PLACEHOLDER = "php-etcd-client";

    /** The target of each operand of a comparison. With another target, etcd ignores the operand and compares with 0. */
    private static final Map<Integer, CompareTarget> TARGETS = Map.of(
            Compare.VERSION_FIELD_NUMBER, CompareTarget.VERSION,
            Compare.CREATE_REVISION_FIELD_NUMBER, CompareTarget.CREATE,
            Compare.MOD_REVISION_FIELD_NUMBER, CompareTarget.MOD,
            Compare.VALUE_FIELD_NUMBER, CompareTarget.VALUE,
            Compare.LEASE_FIELD_NUMBER, CompareTarget.LEASE);

    private static final CharMatcher LINE_BREAKS = CharMatcher.anyOf("\r\n");

    private GatewayFields() {}

    /** @throws StatusException with the place of the first mistake */
    static void prepare(JsonNode json, Descriptor type) {
        if (json instanceof ObjectNode request) {
            request.remove(PHP_PLACEHOLDER);
            prepareMessage(request, type, "");
        }
    }

    private static void prepareMessage(ObjectNode json, Descriptor type, String path) {
        Set<FieldDescriptor> seen = new HashSet<>();
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            String at = path.isEmpty() ? entry.getKey() : path + "." + entry.getKey();
            FieldDescriptor field = field(type, entry.getKey(), at);
            JsonNode value = entry.getValue();
            if (!seen.add(field)) {
                throw GatewayJson.malformed(at + " is given twice");
            } else if (field.isRepeated() && value.isArray()) {
                for (int i = 0; i < value.size(); i++) {
                    prepared(value.get(i), field, at + "[" + i + "]"); // no request has a list of bytes to replace
                }
            } else if (!field.isRepeated() && !value.isNull()) {
                entry.setValue(prepared(value, field, at));
            }
        }
        if (type.equals(Compare.getDescriptor())) {
            requireOperandOfTarget(json, path);
        }
    }

    private static FieldDescriptor field(Descriptor type, String name, String at) {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
                return field;
            }
        }
        throw GatewayJson.malformed(at + " is not a field of " + type.getName() + ", which has "
                + (type.getFields().isEmpty() ? "none" : names(type.getFields())));
    }

    private static JsonNode prepared(JsonNode value, FieldDescriptor field, String at) {
        switch (field.getJavaType()) {
            case MESSAGE -> {
                require(value.isObject(), at, "an object");
                prepareMessage((ObjectNode) value, field.getMessageType(), at);
            }
            case ENUM -> {
                List<EnumValueDescriptor> known = field.getEnumType().getValues();
                require(known.stream().anyMatch(one -> is(one, value)), at, "one of " + names(known));
            }
            case STRING -> require(value.isTextual(), at, "a string");
            case BYTE_STRING -> {
                require(value.isTextual(), at, "a string");
                return TextNode.valueOf(base64(value.textValue()));
            }
            default -> require(value.isValueNode(), at, "a single value");
        }
        return value;
    }

    private static void require(boolean holds, String at, String what) {
        if (!holds) {
            throw GatewayJson.malformed(at + " must be " + what);
        }
    }

    private static boolean is(EnumValueDescriptor constant, JsonNode value) {
        return value.asText().equals(constant.getName()) || value.asText().equals(String.valueOf(constant.getNumber()));
    }

    private static String names(List<? extends GenericDescriptor> all) {
        return all.stream().map(GenericDescriptor::getName).collect(Collectors.joining(", "));
    }

    /**
     * Base64 may have line breaks and any padding; the parser accepts no line break, and only the exact padding or none.
     * Every encoder leaves the spare bits of the last character zero (RFC 4648, section 3.5), whereas most words that
     * were not encoded do not.
     */
    private static String base64(String text) {
        String bare = CharMatcher.is('=').trimTrailingFrom(LINE_BREAKS.removeFrom(text));
        int rest = bare.length() % 4;
        if (rest > 1 && (rest == 2 ? "AQgw" : "AEIMQUYcgkosw048").indexOf(bare.charAt(bare.length() - 1)) < 0) {
            throw GatewayJson.notBase64();
        }
        return bare;
    }

    private static void requireOperandOfTarget(ObjectNode compare, String path) {
        JsonNode given = compare.hasNonNull("target") ? compare.get("target") : TextNode.valueOf("0");
        for (FieldDescriptor field : Compare.getDescriptor().getFields()) {
            CompareTarget target = TARGETS.get(field.getNumber());
            boolean isPresent = compare.hasNonNull(field.getName()) || compare.hasNonNull(field.getJsonName());
            if (target != null && isPresent && !is(target.getValueDescriptor(), given)) {
                throw GatewayJson.malformed(path + " has " + field.getName() + ", which needs the target " + target);
            }
        }
    }
}
