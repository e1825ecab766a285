package io.trivet.client;

import static io.trivet.client.FakeNode.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.trivet.client.admin.Permission;
import java.io.OutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Passes null for each parameter of the whole API that is not {@code @Nullable}. */
class NullsTest {
    private static final Set<String> API = Set.of("io.trivet.client", "io.trivet.client.admin");
    private static final Duration LONG = Duration.ofHours(1);

    /** The client asks for its token once for each request. */
    private final AtomicInteger requests = new AtomicInteger();

    private final List<Object> samples = new ArrayList<>();

    @Test
    void when_anArgumentIsNull_then_theCallThrowsBeforeItSendsAnything() throws Exception {
        String granted = answer(200, "{\"token\":1}", "ETag: \"1\"");
        String lease = answer(201, "{\"id\":\"1\"}");
        String synced = FakeNode.lines("{\"synced\":true,\"revision\":4}");
        TrivetClientBuilder builder = TrivetClient.builder(FakeNode.nobody().toString());
        try (FakeNode node = new FakeNode(granted, lease, lease, granted, synced, FakeNode.SILENCE);
                TrivetClient served = Clients.of(LONG, node.uri());
                TrivetClient client = builder.timeout(Duration.ofMillis(1))
                        .token(() -> "token" + requests.incrementAndGet())
                        .build()) {
            samples.addAll(List.of(client, client.async(), builder, served.lock("a"), served.lease(LONG)));
            samples.addAll(List.of(served.register("a", "1"), served.cache(Range.all())));
            addValues();
            List<String> accepted = new ArrayList<>();
            List<Executable> calls = calls();
            for (Executable call : calls) {
                for (int i = 0; i < call.getParameterCount(); i++) {
                    if (isRequired(call, i) && !refusesNull(call, i)) {
                        accepted.add(call + ", parameter " + i);
                    }
                }
            }
            assertEquals(List.of(), accepted);
            assertTrue(calls.size() > 300, "calls that were found: " + calls.size());
        }
    }

    @Test
    void when_anElementIsNull_then_theCallThrows() throws Exception {
        try (TrivetClient client = Clients.of(Duration.ofMillis(1), FakeNode.nobody())) {
            assertThrows(NullPointerException.class, () -> client.takeOver(Arrays.asList("node1", null)));
            assertThrows(NullPointerException.class, () -> client.createToken("a", Permission.admin(), null));
            assertThrows(NullPointerException.class, () -> TrivetClient.builder("http://node1", null));
            assertThrows(NullPointerException.class, () -> Transaction.when(Compare.absent("a"), null));
            assertThrows(NullPointerException.class, () -> new WatchOptions().keys("a", null));
        }
    }

    private void addValues() throws Exception {
        Transaction transaction = Transaction.when();
        samples.addAll(List.of(
                "a",
                LONG,
                Instant.EPOCH,
                URI.create("http://node1"),
                new byte[1],
                ByteBuffer.allocate(1),
                List.of(),
                Set.of(),
                Map.of(),
                OptionalLong.empty(),
                OutputStream.nullOutputStream(),
                SSLContext.getDefault(),
                new Exception(),
                Range.all(),
                Permission.admin(),
                Operation.get("a"),
                transaction,
                new TransactionResult(transaction, Json.object()),
                new Page(1, List.of(), List.of(), "1::cursor"),
                new GetOptions(),
                new ListOptions(),
                new WriteOptions(),
                new WatchOptions(),
                new LockOptions(),
                new ElectionOptions(),
                new RegistrationOptions(),
                new CacheOptions()));
    }

    private static List<Executable> calls() {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.trivet.client").stream()
                        .map(JavaClass::reflect)
                        .filter(type -> API.contains(type.getPackageName()) && Modifier.isPublic(type.getModifiers()))
                        .filter(type -> !type.isInterface() && !type.isEnum())
                        .flatMap(type -> Stream.<Executable>concat(
                                Stream.of(type.getDeclaredMethods()), Stream.of(type.getConstructors())))
                        .filter(call -> Modifier.isPublic(call.getModifiers()) && !call.isSynthetic())
                        .filter(call -> !call.getName().equals("equals"))
                        .toList();
    }

    /** Before JDK 21, a compact constructor's parameters may lack the annotations of their components. */
    private static boolean isRequired(Executable call, int index) {
        RecordComponent[] components = call.getDeclaringClass().getRecordComponents();
        boolean isCanonical =
                call instanceof Constructor && components != null && components.length == call.getParameterCount();
        return !call.getParameterTypes()[index].isPrimitive()
                && !(isCanonical ? components[index].getAnnotatedType() : call.getAnnotatedParameterTypes()[index])
                        .isAnnotationPresent(Nullable.class);
    }

    private boolean refusesNull(Executable call, int index) throws ReflectiveOperationException {
        Object[] arguments = samples(call);
        arguments[index] = null;
        int before = requests.get();
        try {
            if (call instanceof Method method) {
                boolean isStatic = Modifier.isStatic(method.getModifiers());
                method.invoke(isStatic ? null : sample(method.getDeclaringClass()), arguments);
            } else {
                ((Constructor<?>) call).newInstance(arguments);
            }
            return false;
        } catch (InvocationTargetException e) {
            return e.getCause() instanceof NullPointerException && requests.get() == before;
        }
    }

    private Object[] samples(Executable call) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : call.getParameterTypes()) {
            arguments.add(sample(type));
        }
        return arguments.toArray();
    }

    private Object sample(Class<?> type) throws ReflectiveOperationException {
        for (Object sample : samples) {
            if (type.isInstance(sample)) {
                return sample;
            }
        }
        if (type == Long.class) {
            return 0L;
        } else if (type.isPrimitive() || type == Integer.class) {
            return Array.get(Array.newInstance(type.isPrimitive() ? type : int.class, 1), 0);
        } else if (type.isArray()) {
            return Array.newInstance(type.componentType(), 0);
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        } else if (type.isInterface()) {
            return Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {type}, (self, method, all) -> null);
        }
        Constructor<?> canonical = type.getConstructor(Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
        return canonical.newInstance(samples(canonical));
    }
}
