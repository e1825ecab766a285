package io.trivet.server.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.transport.HostResolver;
import java.io.BufferedReader;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class NodePropertiesTest {
    @TempDir
    private Path folder;

    /** In a process of its own, which looks names up in a file, and has looked up none yet. */
    @Test
    void when_hostMoves_then_itIsFoundLongBeforeTheJvmWouldLookAgain() throws Exception {
        Path hosts = folder.resolve("hosts");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Moving.class.getName(),
                        hosts.toString())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out = process.inputReader()) {
            String told = String.join("\n", out.lines().toList());
            assertEquals(0, process.waitFor(), told);
        }
    }

    /** Ends once a host that has moved, and one that was not known, are found. */
    static final class Moving {
        private static final long LESS_THAN_THE_JVM_KEEPS = 20_000_000_000L;

        private Moving() {}

        public static void main(String[] arguments) throws Exception {
            Path hosts = Path.of(arguments[0]);
            NodeProperties.set();
            Files.writeString(hosts, "127.0.0.2 moved\n");
            expect("127.0.0.2", "moved");
            if (HostResolver.lookUp("new") != null) {
                throw new AssertionError("new is known");
            }
            long begun = System.nanoTime();
            Files.writeString(hosts, "127.0.0.3 moved new\n");
            while (!"127.0.0.3".equals(address("moved")) || !"127.0.0.3".equals(address("new"))) {
                if (System.nanoTime() - begun > LESS_THAN_THE_JVM_KEEPS) {
                    throw new AssertionError("still at " + address("moved") + " and " + address("new"));
                }
                Thread.sleep(50);
            }
        }

        private static void expect(String address, String host) {
            if (!address.equals(address(host))) {
                throw new AssertionError(host + " is " + address(host));
            }
        }

        private static String address(String host) {
            InetAddress found = HostResolver.lookUp(host);
            return found == null ? "" : found.getHostAddress();
        }
    }
}
