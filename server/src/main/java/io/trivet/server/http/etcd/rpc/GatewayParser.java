package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import io.trivet.etcd.Compare;
import io.trivet.etcd.Compare.CompareTarget;
import io.trivet.server.http.message.PartLimit;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one message from a stream of JSON, and stops at the first mistake or at the limit of parts. Protobuf's own parser
 * builds a tree of the whole text first. It also takes a number for base64, a list for its only element and any number for
 * an enum, and misses most fields that are given twice.
 */
final class GatewayParser {
    /** PHP's client adds this field to its requests, as PHP would encode one without fields as a list. */
    private static final String PHP_PLACEHOLDER = "php-etcd-client";

    /** The target of each operand of a comparison. With another target, etcd ignores the operand and compares with 0. */
    private static final Map<Integer, CompareTarget> TARGETS = Map.of(
            Compare.VERSION_FIELD_NUMBER, CompareTarget.VERSION,
            Compare.CREATE_REVISION_FIELD_NUMBER, CompareTarget.CREATE,
            Compare.MOD_REVISION_FIELD_NUMBER, CompareTarget.MOD,
            Compare.VALUE_FIELD_NUMBER, CompareTarget.VALUE,
            Compare.LEASE_FIELD_NUMBER, CompareTarget.LEASE);

    /** The limit for a number, a flag or a constant. The time to parse a number grows with the square of its length. */
    private static final int MAX_WORD_LENGTH = 100;

    private static final BigDecimal MAX_UNSIGNED = new BigDecimal(Long.toUnsignedString(-1));

    private final JsonParser json;
    private final PartLimit limit;
    private long parts;

    /** @param json is at the message's first token */
    GatewayParser(JsonParser json, PartLimit limit) {
        this.json = json;
        this.limit = limit;
    }

    /** Skips the message, and returns the number of its parts. */
    long count(Descriptor type) throws IOException {
        readFields(type, null, 0);
        return parts;
    }

    <M extends Message> M read(M prototype) throws IOException {
        Message.Builder message = prototype.newBuilderForType();
        readFields(prototype.getDescriptorForType(), message, 0);
        @SuppressWarnings("unchecked") // the builder is the prototype's
        M whole = (M) message.build();
        return whole;
    }

    /** @param into null to decode no values */
    private void readFields(Descriptor type, Message.@Nullable Builder into, int depth) throws IOException {
        require(json.isExpectedStartObjectToken(), "must be an object");
        require(depth <= ProtobufParts.MAX_DEPTH, "is nested too deeply");
        List<FieldDescriptor> seen = new ArrayList<>();
        List<FieldDescriptor> alternatives = new ArrayList<>(0); // no message has more than one oneof
        long inLevel = 0;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            JsonToken value = json.nextToken();
            if (depth == 0 && name.equals(PHP_PLACEHOLDER) && value.isScalarValue()) {
                continue;
            }
            FieldDescriptor field = field(type, name);
            require(!seen.contains(field), "is given twice");
            seen.add(field);
            if (value != JsonToken.VALUE_NULL && field.isRepeated()) {
                require(value == JsonToken.START_ARRAY, "must be a list");
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    limit.check(++inLevel, ++parts);
                    readValue(field, into, depth);
                }
            } else if (value != JsonToken.VALUE_NULL) {
                readValue(field, into, depth);
                if (field.getContainingOneof() != null) {
                    alternatives.add(field);
                }
            }
        }
        if (into != null) {
            requireOne(alternatives, into);
        }
    }

    private FieldDescriptor field(Descriptor type, String name) {
        for (int i = 0; i < type.getFieldCount(); i++) {
            FieldDescriptor field = type.getField(i);
            if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
                return field;
            }
        }
        throw wrong("is not a field of " + type.getName() + ", which has "
                + (type.getFields().isEmpty() ? "none" : names(type.getFields())));
    }

    private void requireOne(List<FieldDescriptor> alternatives, Message.Builder message) {
        if (message instanceof Compare.Builder compare) {
            for (FieldDescriptor operand : alternatives) {
                CompareTarget target = TARGETS.get(operand.getNumber());
                if (target != compare.getTarget()) {
                    throw wrong("has " + operand.getName() + ", which needs the target " + target);
                }
            }
        } else if (alternatives.size() > 1) {
            throw wrong("may have only one of " + names(alternatives));
        }
    }

    private void readValue(FieldDescriptor field, Message.@Nullable Builder into, int depth) throws IOException {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            Message.Builder nested = into == null ? null : into.newBuilderForField(field);
            readFields(field.getMessageType(), nested, depth + 1);
            if (into != null && nested != null) {
                set(into, field, nested.build());
            }
        } else if (into != null) {
            set(into, field, scalar(field));
        } else if (!json.currentToken().isScalarValue()) {
            scalar(field); // throws, and says what is expected
        }
    }

    private static void set(Message.Builder message, FieldDescriptor field, Object value) {
        if (field.isRepeated()) {
            message.addRepeatedField(field, value);
        } else {
            message.setField(field, value);
        }
    }

    private Object scalar(FieldDescriptor field) throws IOException {
        return switch (field.getType()) {
            case BYTES -> GatewayBase64.decode(string());
            case STRING -> string().getText();
            case ENUM -> constant(field.getEnumType().getValues());
            case BOOL -> flag();
            case INT64 -> number(false);
            case UINT64 -> number(true);
            default -> throw new IllegalStateException("no request of the gateway has a " + field.getType());
        };
    }

    private JsonParser string() {
        require(json.hasToken(JsonToken.VALUE_STRING), "must be a string");
        return json;
    }

    /** Returns the text of a number, a flag or a constant, with or without quotes. Empty if it is too long for one. */
    private String word() throws IOException {
        return json.getTextLength() <= MAX_WORD_LENGTH ? json.getText() : "";
    }

    private EnumValueDescriptor constant(List<EnumValueDescriptor> known) throws IOException {
        String word = word();
        for (EnumValueDescriptor constant : known) {
            if (word.equals(constant.getName()) || word.equals(String.valueOf(constant.getNumber()))) {
                return constant;
            }
        }
        throw wrong("must be one of " + names(known));
    }

    private boolean flag() throws IOException {
        require(json.currentToken().isScalarValue(), "must be a single value");
        String word = word();
        require(word.equals("true") || word.equals("false"), "must be true or false");
        return word.equals("true");
    }

    /** Reads a whole number, which may be written as 7.0 or 7e3. */
    private long number(boolean isUnsigned) throws IOException {
        require(json.currentToken().isScalarValue(), "must be a single value");
        try {
            BigDecimal number = new BigDecimal(word());
            // Of all conversions, only longValueExact refuses 1e999999999 and 1e-999999999 without computing them.
            if (isUnsigned && number.compareTo(BigDecimal.ONE) > 0 && number.compareTo(MAX_UNSIGNED) <= 0) {
                return number.toBigIntegerExact().longValue();
            } else if (!isUnsigned || number.signum() >= 0) {
                return number.longValueExact();
            }
        } catch (NumberFormatException | ArithmeticException e) {
            // reported below
        }
        throw wrong("must be a whole number of 64 bits" + (isUnsigned ? " without a sign" : ""));
    }

    private static String names(List<? extends GenericDescriptor> all) {
        return all.stream().map(GenericDescriptor::getName).collect(Collectors.joining(", "));
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw wrong(otherwise);
        }
    }

    /** Creates the error for the current value, with its path, for example {@code compare[2].target}. */
    private StatusException wrong(String what) {
        StringBuilder path = new StringBuilder();
        for (JsonStreamContext at = json.getParsingContext(); !at.inRoot(); at = at.getParent()) {
            if (at.hasPathSegment()) {
                path.insert(0, at.inArray() ? "[" + at.getCurrentIndex() + "]" : "." + at.getCurrentName());
            }
        }
        String place = path.isEmpty() ? "the message" : path.substring(path.charAt(0) == '.' ? 1 : 0);
        return GatewayJson.malformed(place + " " + what);
    }
}
