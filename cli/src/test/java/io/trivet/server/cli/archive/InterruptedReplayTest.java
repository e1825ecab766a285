package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.server.cli.Main;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.disk.Disk;
import io.trivet.testing.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replay's directory has decrypted data, and must not outlast it. The command is held by an output that is not read. */
@Tag("gate:backup")
class InterruptedReplayTest extends WithHistory {
    private Process process;

    @BeforeEach
    void start() throws IOException {
        history.write(IntStream.range(0, 2000)
                .mapToObj(i -> PlayedHistory.put("k".repeat(500) + i))
                .toArray(Command[]::new));
        history.segment();
        process = JavaProcess.of(
                        Main.class,
                        "archive",
                        "changes",
                        commands.archive.toString(),
                        "--from",
                        end(1),
                        "--tmp",
                        commands.directory.toString())
                .redirectError(commands.directory.resolve("err").toFile())
                .start();
        assertNotEquals(-1, process.getInputStream().read());
    }

    @AfterEach
    void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private List<Path> left() throws IOException {
        return Disk.list(commands.directory).stream()
                .filter(path -> path.getFileName().toString().startsWith("."))
                .toList();
    }

    private void verify() {
        trivet("archive", "verify", commands.archive.toString(), "--tmp", commands.directory.toString())
                .expect(0);
    }

    @Test
    void when_itIsTerminated_then_itsPrivateDirectoryIsDeleted() throws Exception {
        assertEquals("rwx------", PosixFilePermissions.toString(Disk.permissions(left().get(0))));

        process.toHandle().destroy();

        assertEquals(143, process.waitFor());
        assertEquals(List.of(), left());
    }

    @Test
    void when_itIsKilled_then_theNextCommandDeletesItsDirectory_butNotBefore() throws Exception {
        verify();
        assertEquals(1, left().size());

        process.destroyForcibly().waitFor();
        verify();

        assertEquals(List.of(), left());
    }

    @Test
    void when_itsReaderLeaves_then_itExitsWithoutAMessage() throws Exception {
        process.getInputStream().close();

        assertEquals(0, process.waitFor());
        assertFalse(Files.readString(commands.directory.resolve("err")).contains("trivet:"));
        assertEquals(List.of(), left());
    }
}
