package io.trivet.junit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.JavaProcess;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class DataDirectoriesIT {
    @Test
    void when_filesAreCreatedWhileTheJvmExits_then_thatWorks_andOnlyTheirDirectoryIsDeleted(@TempDir Path parent)
            throws Exception {
        Path tmp = Files.createDirectory(parent.resolve("it's a $name"));
        Files.createFile(tmp.resolve("other"));

        run(JavaProcess.of(List.of("-Djava.io.tmpdir=" + tmp), NeverCloses.class, "at-exit"));

        Poll.until(() -> List.of(tmp.toFile().list()).equals(List.of("other")));
    }

    @Test
    void when_thereIsNoShell_then_theDirectoryIsStillDeleted(@TempDir Path tmp) throws Exception {
        ProcessBuilder program = JavaProcess.of(List.of("-Djava.io.tmpdir=" + tmp), NeverCloses.class, "early");
        program.environment().put("PATH", tmp.toString());

        run(program);

        assertEquals(List.of(), List.of(tmp.toFile().list()));
    }

    private static void run(ProcessBuilder program) throws Exception {
        Process jvm = program.start();
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, jvm.waitFor(), output);
        assertTrue(output.contains("all written"), output);
    }

    static final class NeverCloses {
        private NeverCloses() {}

        public static void main(String[] args) {
            Path directory = DataDirectories.create();
            if (args[0].equals("at-exit")) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> fill(directory)));
            } else {
                fill(directory);
            }
        }

        private static void fill(Path directory) {
            try {
                for (int i = 0; i < 2_000; i++) {
                    Files.createFile(directory.resolve("file" + i));
                }
                System.out.println("all written");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
