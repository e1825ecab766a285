package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Classes come from the archives that the build has made for this JVM, and not one by one from the JARs. */
@Tag("release:tools")
class ClassArchiveIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void when_aProgramOfTheServerStarts_then_itsClassesAreArchived() {
        assertIsArchived("io.trivet.server.cli.Main", "bin/trivet", "server", "--help");
        assertIsArchived("io.trivet.server.cli.records.GetCommand", "bin/trivet", "get", "--help");
    }

    /** picocli's own class files are too old for an archive. */
    @Test
    void when_aToolStarts_then_itsParserAndItsTlsAreArchived() {
        assertIsArchived("picocli.CommandLine", "bin/trivet", "status", "--help");
        assertIsArchived("io.trivet.client.http.wire.TlsConduit", "bin/trivet", "status", "--help");
    }

    /** The JVM loads all archived classes at its start, so they show what the training run has used. */
    @Test
    void when_theJvmIsTrained_then_itHasServedKubernetes_overTls() {
        for (String type : List.of("TransactionResponse", "LongRange", "WatchCall")) {
            assertIsArchived("io.trivet.server.http.etcd." + type, "bin/trivet", "server", "--help");
        }
        assertIsArchived("io.trivet.server.transport.TlsSource", "bin/trivet", "server", "--help");
    }

    /** The launcher has the JVM ignore what it does not know, which would hide an option that was renamed. */
    @Test
    void when_aNodeOrToolStarts_then_theJvmKnowsAllItsOptions() {
        Map<String, String> strict = Map.of("TRIVET_JAVA_OPTS", "-XX:-IgnoreUnrecognizedVMOptions");
        for (String command : List.of("server", "get")) {
            Tool started = Tool.run(LIMIT, strict, List.of("bin/trivet", command, "--help"));
            assertEquals(0, started.exitCode(), started::toString);
        }
    }

    private static void assertIsArchived(String type, String... command) {
        Tool started = Tool.run(LIMIT, Map.of("TRIVET_JAVA_OPTS", "-Xlog:class+load"), List.of(command))
                .checked();
        assertTrue(started.messages().contains(type + " source: shared objects file"), started::toString);
    }
}
