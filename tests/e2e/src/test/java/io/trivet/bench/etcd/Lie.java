package io.trivet.bench.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.trivet.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Changes one value in one of the answers that pass through: the comparison must find it. */
final class Lie implements UnaryOperator<Message> {

    private final Random random;
    private int left;
    private String told = "";

    /** Changes the answer after so many others. */
    Lie(Random random, int left) {
        this.random = random;
        this.left = left;
    }

    /** What was changed; empty if no answer came, or there was nothing in it. */
    synchronized String told() {
        return told;
    }

    @Override
    public synchronized Message apply(Message answer) {
        if (left-- != 0) {
            return answer;
        }
        Message.Builder changed = answer.toBuilder();
        change(changed, "");
        return changed.build();
    }

    private void change(Message.Builder message, String path) {
        List<FieldDescriptor> fields = new ArrayList<>(message.getAllFields().keySet());
        fields.removeIf(field -> Numbers.INTERNAL.contains(field.getName()));
        if (message instanceof WatchResponse.Builder watch && watch.getEventsCount() > 0) {
            fields.removeIf(field -> field.getName().equals("header"));
        }
        if (fields.isEmpty()) {
            return;
        }
        FieldDescriptor field = fields.get(random.nextInt(fields.size()));
        String name = path + field.getName();
        if (!field.isRepeated()) {
            message.setField(field, changed(field, message.getField(field), name));
            return;
        }
        int index = random.nextInt(message.getRepeatedFieldCount(field));
        message.setRepeatedField(field, index, changed(field, message.getRepeatedField(field, index), name));
    }

    private Object changed(FieldDescriptor field, Object value, String path) {
        if (value instanceof Message message) {
            Message.Builder inner = message.toBuilder();
            change(inner, path + ".");
            return inner.build();
        }
        Object other = other(field, value);
        told = path + " is " + other + " in place of " + value;
        return other;
    }

    private static Object other(FieldDescriptor field, Object value) {
        if (value instanceof Long number) {
            return number + (field.getName().equals("TTL") ? 1_000 : 1);
        } else if (value instanceof Boolean flag) {
            return !flag;
        } else if (value instanceof ByteString bytes) {
            return bytes.concat(ByteString.copyFromUtf8("x"));
        } else if (value instanceof EnumValueDescriptor constant) {
            return constant.getType().findValueByNumber(constant.getNumber() == 0 ? 1 : 0);
        }
        return value + "x";
    }
}
