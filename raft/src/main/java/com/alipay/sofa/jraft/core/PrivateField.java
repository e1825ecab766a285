package com.alipay.sofa.jraft.core;

import java.lang.reflect.Field;

/** Reads and writes private fields of JRaft's objects, where JRaft has no method for it. */
final class PrivateField {
    private PrivateField() {}

    static <T> T get(Object owner, String name, Class<T> type) {
        try {
            return type.cast(field(owner, name).get(owner));
        } catch (ReflectiveOperationException e) {
            throw unknown(e);
        }
    }

    static void set(Object owner, String name, long value) {
        try {
            field(owner, name).setLong(owner, value);
        } catch (ReflectiveOperationException e) {
            throw unknown(e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException unknown(ReflectiveOperationException cause) {
        return new IllegalStateException("this is another version of JRaft", cause);
    }
}
