package io.trivet.server.cli.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Handles signals instead of letting them terminate this process, until it is closed. Java's only API for this is
 * {@code sun.misc.Signal} in the module jdk.unsupported. It is called by reflection, because javac's warning about it
 * cannot be suppressed.
 */
final class Signals implements AutoCloseable {
    /** The previous handlers, by signal. */
    private final Map<Object, Object> handlersBefore = new LinkedHashMap<>();

    private Signals() {}

    /**
     * Installs handlers. Signals that were ignored when this process started, as under nohup, stay ignored.
     *
     * @param names signal names, such as TERM
     * @param action receives the signal's name, on a separate thread
     */
    static Signals handle(List<String> names, Consumer<String> action) {
        Signals signals = new Signals();
        for (String name : names) {
            InvocationHandler handler = (proxy, method, arguments) -> {
                action.accept(name);
                return null;
            };
            signals.handle(name, handler);
        }
        return signals;
    }

    private void handle(String name, InvocationHandler handler) {
        try {
            Object signal = Class.forName("sun.misc.Signal")
                    .getConstructor(String.class)
                    .newInstance(name);
            Class<?> type = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
            handlersBefore.put(signal, set(signal, proxy));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java cannot handle signals", e);
        }
    }

    /** Installs a handler, and returns the previous one. */
    private static Object set(Object signal, Object handler) throws ReflectiveOperationException {
        return signal.getClass()
                .getMethod("handle", signal.getClass(), Class.forName("sun.misc.SignalHandler"))
                .invoke(null, signal, handler);
    }

    @Override
    public void close() {
        handlersBefore.forEach((signal, handler) -> {
            try {
                set(signal, handler);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this Java cannot handle signals", e);
            }
        });
    }
}
