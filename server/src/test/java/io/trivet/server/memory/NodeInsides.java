package io.trivet.server.memory;

import static org.junit.platform.commons.support.ReflectionSupport.findMethod;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.trivet.server.Node;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.HttpServer;
import io.trivet.server.raft.ReplicatedLog;
import io.undertow.connector.ByteBufferPool;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The private parts of a running node that tests need. */
public record NodeInsides(Node node) {

    public HttpServer http() {
        return field(node, "latest.http");
    }

    NodeMemory memory() {
        return field(node, "latest.http.memory");
    }

    /** The log of the services, without the delay if {@link #delayLog} is called later. */
    ReplicatedLog log() {
        return field(node, "latest.http.authenticator.tokens.access.log");
    }

    /** Delays each write and each read barrier of the services until the gate is open, as a slow cluster would. */
    void delayLog(Supplier<CompletableFuture<Void>> gate) throws ReflectiveOperationException {
        Object access = field(node, "latest.http.authenticator.tokens.access");
        ReplicatedLog log = log();
        InvocationHandler delaying = (proxy, method, arguments) -> method.getReturnType() == CompletableFuture.class
                ? gate.get().thenCompose(open -> (CompletableFuture<?>) invokeMethod(method, log, arguments))
                : invokeMethod(method, log, arguments);
        Class<?>[] type = {ReplicatedLog.class};
        declared(access, "log").set(access, Proxy.newProxyInstance(type[0].getClassLoader(), type, delaying));
    }

    /** Does now what the node does once a second. */
    void removeClosedConnections() {
        Object connections = field(node, "latest.http.connections");
        invokeMethod(findMethod(connections.getClass(), "removeClosed").orElseThrow(), connections);
    }

    /** The direct memory that Undertow keeps for reuse, which no request holds. */
    long idleBufferBytes() {
        ByteBufferPool pool = field(node, "latest.http.connections.undertow.bufferPool");
        Collection<?> shared = field(pool, "queue");
        List<Reference<?>> ofThreads = field(pool, "threadLocalDataList");
        long buffers = shared.size();
        for (Reference<?> ofThread : List.copyOf(ofThreads)) {
            Object cache = ofThread.get();
            Collection<?> cached = cache == null ? List.of() : field(cache, "buffers");
            buffers += cached.size();
        }
        return buffers * pool.getBufferSize();
    }

    /** The routes of both APIs, named as by {@link Load#route}. */
    Set<String> routes() {
        Object index = field(node, "latest.http.dispatcher.routes");
        Map<String, Collection<?>> byPath = field(index, "byPath");
        Map<String, ?> webSockets = field(index, "webSockets");
        Set<String> names = new TreeSet<>();
        byPath.values().forEach(routes -> add(routes, names));
        add(field(index, "withKey"), names);
        webSockets.keySet().forEach(path -> names.add(Load.WEB_SOCKET + " " + path));
        return names;
    }

    private static void add(Collection<?> routes, Set<String> names) {
        for (Object route : routes) {
            Set<String> methods = field(route, "methods");
            String path = field(route, "path");
            methods.stream().filter(method -> !method.equals("HEAD")).forEach(method -> names.add(method + " " + path));
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // reflection knows no types
    private static <T> T field(Object start, String path) {
        Object value = start;
        try {
            for (String name : path.split("\\.", -1)) {
                value = declared(value, name).get(value);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(path, e);
        }
        return (T) value;
    }

    private static Field declared(Object object, String name) throws NoSuchFieldException {
        Field field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
