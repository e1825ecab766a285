package io.trivet.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.testing.JavaProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** When the extension starts, heals and closes its cluster. The static classes are users' tests, which only these tests run. */
@Tag("gate:api")
class LifecycleIT {
    private static void assertPass(int tests, Class<?>... classes) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherConfig alone = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enableLauncherSessionListenerAutoRegistration(false)
                .build();
        LauncherFactory.create(alone)
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(classes)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .enableImplicitConfigurationParameters(false)
                                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                                .configurationParameter(
                                        "junit.jupiter.execution.parallel.config.fixed.parallelism", "4")
                                .configurationParameter("junit.jupiter.execution.timeout.default", "2 m")
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        for (TestExecutionSummary.Failure failure : summary.getFailures()) {
            throw new AssertionError(failure.getTestIdentifier().getDisplayName(), failure.getException());
        }
        assertEquals(tests, summary.getTestsSucceededCount());
    }

    @Test
    void when_testsRunInParallel_then_aFaultLastsAsLongAsItsTest() {
        assertPass(3, Parallel.class);
    }

    static class Parallel {
        @RegisterExtension
        static final TrivetExtension TRIVET = TrivetExtension.nodes(3);

        private static final CompletableFuture<TrivetLink> CUT = new CompletableFuture<>();
        private static final CompletableFuture<Void> CHECKED = new CompletableFuture<>();

        @Nested
        @Execution(ExecutionMode.CONCURRENT)
        class Bystander {
            @Test
            void keepsItsNodeIsolated() throws Exception {
                TRIVET.node("node1").isolate();
                CUT.complete(TRIVET.link());
                CHECKED.get();
            }
        }

        @Nested
        @Execution(ExecutionMode.CONCURRENT)
        @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
        class Others {
            @Test
            @Execution(ExecutionMode.SAME_THREAD)
            @Order(1)
            void killsANode() throws Exception {
                CUT.get().cut();
                TRIVET.node("node2").kill();
            }

            @Test
            @Execution(ExecutionMode.SAME_THREAD)
            @Order(2)
            void findsItRunning() throws Exception {
                try (TrivetClient client =
                        TrivetClient.builder(CUT.get().endpoints()).build()) {
                    assertTrue(TRIVET.node("node2").isRunning());
                    assertTrue(TRIVET.node("node1").isIsolated());
                    assertTrue(client.put("key", "value") > 0);
                } finally {
                    CHECKED.complete(null);
                }
            }
        }
    }

    @Test
    void when_aDisabledTestsInstanceHasStartedItsCluster_then_thatIsClosed() {
        assertPass(0, WithDisabledTest.class);
        assertEquals(1, WithDisabledTest.DIRECTORIES.size());
        assertFalse(Files.exists(WithDisabledTest.DIRECTORIES.get(0)));
    }

    static class WithDisabledTest {
        static final List<Path> DIRECTORIES = new CopyOnWriteArrayList<>();

        @RegisterExtension
        final TrivetExtension trivet = TrivetExtension.nodes(1);

        WithDisabledTest() {
            DIRECTORIES.add(trivet.leader().dataDirectory());
        }

        @Test
        @Disabled("JUnit still creates an instance for it")
        void disabled() {
            throw new AssertionError();
        }
    }

    @Test
    void when_theFieldIsInAnInterface_then_itsClassesShareTheData() {
        try (TrivetClient client =
                TrivetClient.builder(Shared.TRIVET.endpoints()).build()) {
            assertPass(2, First.class, Second.class);
            assertEquals(2, client.get("key").orElseThrow().version());
        } finally {
            Shared.TRIVET.close();
        }
    }

    interface Shared {
        @RegisterExtension
        TrivetExtension TRIVET = TrivetExtension.nodes(1);

        @Test
        default void writes() {
            try (TrivetClient client = TrivetClient.builder(TRIVET.endpoints()).build()) {
                assertTrue(client.put("key", "value") > 0);
            }
        }
    }

    static class First implements Shared {}

    static class Second implements Shared {}

    @Test
    void when_theTemporaryDirectoryIsNoexec_then_theFailureSaysSo(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount -t tmpfs -o noexec none \"$0\" && exec \"$@\"",
                directory.toString()));
        Assumptions.assumeTrue(
                new ProcessBuilder(Stream.concat(command.stream(), Stream.of("true"))
                                        .toList())
                                .start()
                                .waitFor()
                        == 0,
                "needs root, to mount");
        command.addAll(JavaProcess.of(List.of("-Djava.io.tmpdir=" + directory), Starter.class)
                .command());

        Process program = new ProcessBuilder(command).redirectErrorStream(true).start();

        String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(output.contains(directory + " is mounted noexec; set -Djava.io.tmpdir"), output);
    }

    public static final class Starter {
        private Starter() {}

        public static void main(String[] none) {
            TrivetCluster.nodes(1).start().close();
        }
    }
}
