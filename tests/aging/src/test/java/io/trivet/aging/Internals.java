package io.trivet.aging;

import io.trivet.server.Node;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Reaches the parts of a running node by reflection, so that the product needs no hooks for this test. */
final class Internals {
    private Internals() {}

    /** Returns the nearest part of a type. */
    static <T> T find(Node node, Class<T> type) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> next = new ArrayDeque<>((Collection<?>) get(get(node, "parts"), "open"));
        while (!next.isEmpty()) {
            Object part = next.remove();
            if (type.isInstance(part)) {
                return type.cast(part);
            } else if (part.getClass().getName().startsWith("io.trivet.") && seen.add(part)) {
                Stream.of(part.getClass().getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .map(field -> get(part, field.getName()))
                        .filter(Objects::nonNull)
                        .forEach(next::add);
            }
        }
        throw new IllegalArgumentException("the node has no " + type);
    }

    static Object get(Object owner, String name) {
        try {
            return field(owner.getClass(), name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static void set(Object owner, String name, Object value) {
        try {
            field(owner.getClass(), name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            return field(Objects.requireNonNull(type.getSuperclass(), name), name);
        }
    }
}
