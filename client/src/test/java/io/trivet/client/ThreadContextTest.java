package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/**
 * Under Spring Boot's launcher, only the program's own threads have the class loader that sees its classes. Those of the common pool have
 * the system's.
 */
class ThreadContextTest {
    private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

    private final ClassLoader launcher = new ClassLoader() {};

    private record Context(ClassLoader loader, String user) {
        static Context current() {
            return new Context(Thread.currentThread().getContextClassLoader(), String.valueOf(USER.get()));
        }
    }

    private static <T> T onThreadWith(ClassLoader loader, Callable<T> step) throws Exception {
        FutureTask<T> task = new FutureTask<>(() -> {
            USER.set("ann");
            return step.call();
        });
        Thread thread = new Thread(task);
        thread.setContextClassLoader(loader);
        thread.start();
        return task.get();
    }

    private static TrivetClient build(ClassLoader loader, FakeNode node) throws Exception {
        return onThreadWith(loader, () -> Clients.of(Duration.ofMinutes(1), node.uri()));
    }

    @Test
    void when_theBuildersClassLoaderDoesNotSeeTheClient_then_listenersHaveTheClientsOwn() throws Exception {
        String change = "{\"revision\":5,\"changes\":[{\"type\":\"delete\",\"key\":\"a\"}]}";
        CompletableFuture<Context> seen = new CompletableFuture<>();
        try (FakeNode node = new FakeNode(FakeNode.lines(change), FakeNode.SILENCE);
                TrivetClient client = build(ClassLoader.getPlatformClassLoader(), node)) {
            client.watch(Range.all(), event -> seen.complete(Context.current()));

            assertEquals(new Context(TrivetClient.class.getClassLoader(), "null"), seen.get());
        }
    }

    @Test
    void when_anotherThreadStartsAnElection_then_itsTaskAndListenerHaveTheBuildersClassLoader() throws Exception {
        CompletableFuture<Context> ofTask = new CompletableFuture<>();
        CompletableFuture<Context> ofListener = new CompletableFuture<>();
        try (FakeNode node = new FakeNode(FakeNode.answer(200, "{\"token\":43}"));
                TrivetClient client = build(launcher, node)) {
            onThreadWith(
                    ClassLoader.getSystemClassLoader(),
                    () -> client.elect(
                            "leader",
                            "me",
                            o -> o.onState(state -> ofListener.complete(Context.current())),
                            lock -> ofTask.complete(Context.current())));

            assertEquals(new Context(launcher, "null"), ofTask.get());
            assertEquals(new Context(launcher, "null"), ofListener.get());
        }
    }
}
