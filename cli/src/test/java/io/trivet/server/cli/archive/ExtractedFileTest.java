package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static io.trivet.server.archive.replay.PlayedHistory.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code archive extract} leaves on the disk, and what it advises. */
@Tag("gate:backup")
class ExtractedFileTest extends WithHistory {
    /** A signal deletes those, and after kill -9 the next command does. */
    @Test
    void when_theBackupIsIncomplete_then_itIsInAWorkDirectory() throws Exception {
        List<String> created = new ArrayList<>();
        try (WatchService watch = commands.directory.getFileSystem().newWatchService()) {
            commands.directory.register(watch, StandardWatchEventKinds.ENTRY_CREATE);

            commands.extract("--latest --tmp " + commands.archive).expect(0);

            while (!created.contains("out.trivet")) {
                WatchKey key = watch.take();
                key.pollEvents().forEach(event -> created.add(event.context().toString()));
                assertTrue(key.reset());
            }
        }
        created.removeIf(name -> name.startsWith(".trivet-archive-"));
        assertEquals(List.of("out.trivet"), created);
    }

    @Test
    void when_theOutputIsTheKey_then_evenForceKeepsIt() throws Exception {
        Path key = Files.writeString(commands.directory.resolve("own-key.txt"), "irreplaceable");
        String url = commands.archive.toString();
        trivet("archive", "extract", url, key.toString(), "--latest", "--force", "--identity", key.toString())
                .expect(2, "FILE is a private key");
        assertEquals("irreplaceable", Files.readString(key));
    }

    @Test
    void when_longValuesWereCompactedLast_then_theBackupLacksThem() throws Exception {
        Random random = new Random(1);
        byte[] value = new byte[1 << 20];
        random.nextBytes(value);
        int count = 36; // more than a write buffer, below which garbage is not counted
        history.write(IntStream.range(0, count)
                .mapToObj(i -> new Command.Put(bytes("k" + i), value, "", Condition.ALWAYS))
                .toArray(Command[]::new));
        history.base();
        history.write(IntStream.range(1, count)
                .mapToObj(i -> new Command.Delete(bytes("k" + i), Condition.ALWAYS))
                .toArray(Command[]::new));
        history.segment(2, history.point(3));
        history.write(new Command.Compact(history.store().revision()));
        history.segment(3, history.point(4));

        assertEquals(history.digest(4), commands.digest("--latest"));
        assertTrue(Files.size(commands.file) < 4 << 20, Files.size(commands.file) + " bytes");
    }
}
