package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.trivet.server.Run;
import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.AgeBump;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that restore from an archive one by one. */
@Tag("gate:backup")
class ArchiveRestoreTest extends WithHistory {
    private record Restored(String origin, long revision, String content) {}

    @BeforeEach
    void write() throws IOException {
        history.puts("a");
        history.puts("b");
        history.segment();
    }

    @Test
    void when_onePointIsExtractedFromTwoBases_then_originsAndStoresAreEqual() throws Exception {
        commands.extract("--revision 3").expect(0);
        restoreFile("a").expect(0);
        history.base();
        commands.extract("--revision 3").expect(0);
        restoreFile("b").expect(0);

        assertEquals(restored("a"), restored("b"));
        restoreFile("a").expect(0, "nothing to do");

        commands.extract("--revision 2").expect(0);
        restoreFile("a").expect(4, "--move-aside");
        restoreFile("c").expect(0);
        assertNotEquals(restored("a").origin(), restored("c").origin());
    }

    @Test
    void when_theArchiveGrowsBetweenMembers_then_originsAndStoresAreEqual() throws Exception {
        restore("a", "--revision 3").expect(0, "is the last in the archive", "--at " + PlayedHistory.time(3));
        restore("b", "--at " + PlayedHistory.time(3)).expect(0);
        history.puts("c", "d");
        history.segment();
        assertFalse(restore("c", "--revision 3").expect(0).err().contains("--at"));

        assertEquals(3, restored("a").revision());
        assertEquals(restored("a"), restored("b"));
        assertEquals(restored("a"), restored("c"));
    }

    @Test
    void when_anotherTimelineHasHigherRevisions_then_theBumpCountsFromThose_underAnyName() throws Exception {
        try (PlayedHistory renamed = new PlayedHistory(commands.archive, "renamed/def-1")) {
            renamed.puts("a", "b", "c", "d");
            renamed.base();
        }

        commands.extract("--revision 2 --timeline shop").expect(0);
        restoreFile("a").expect(0, "above 5, raised by the backup's age");
        restore("b", "--revision 2 --timeline shop").expect(0, "above 5, raised by the backup's age");

        assertEquals(restored("a"), restored("b"));
        try (DataDirectory directory = DataDirectory.open(node("b"))) {
            assertEquals(
                    new AgeBump(5, PlayedHistory.time(2), 0, Instant.EPOCH),
                    directory.identity().at(Instant.EPOCH).bump());
        }
    }

    @Test
    void when_aTimeCountsBackFromNow_then_severalMembersRefuseItBeforeTheyWrite() throws Exception {
        String[] line = {
            "archive", "restore", "missing", "--config", config("a").toString(), "--at", " 20S  Ago"
        };
        trivet(line).expect(2, "would give each member another point", "such as --at 20");
        assertFalse(Files.exists(node("a").dataDir()));

        Path config = config("a");
        Files.writeString(config, Files.readString(config).replaceAll(".*id: [bc].*", ""));
        assertFalse(trivet(line).err().contains("another point"), "a single member may");
    }

    @Test
    void when_aRestoreWasInterruptedOrANodeOnlyWaited_then_itsDirectoryCountsAsEmpty() throws Exception {
        DataDirectory.restore(node("a")).close();
        DataDirectory.open(node("b")).close();

        restore("a", "--revision 2 --if-empty").expect(0, "restored a");
        restore("b", "--revision 2 --if-empty").expect(0, "restored b");

        assertEquals(restored("a"), restored("b"));
    }

    @Test
    void when_aDirectoryHasData_then_ifEmptyNeedsNoArchive() throws Exception {
        try (DataDirectory restored = DataDirectory.open(node("a"));
                DataDirectory member = DataDirectory.open(node("b"))) {
            restored.update(restored.identity().with(State.NEW, "backup:"));
            member.update(member.identity().with(State.MEMBER, NodeIdentity.EMPTY));
        }
        Files.createDirectories(node("c").dataDir().resolve("store"));

        for (String id : List.of("a", "b", "c")) {
            restore(id, "--revision 99 --if-empty --identity missing").expect(0, "nothing to do");
        }
    }

    private Run restore(String id, String options) throws IOException {
        return commands.run("restore --config " + config(id) + " --tmp " + commands.directory + " " + options);
    }

    private Run restoreFile(String id) throws IOException {
        return trivet(
                "restore", commands.file.toString(), "--config", config(id).toString());
    }

    private Restored restored(String id) throws Exception {
        try (DataDirectory folder = DataDirectory.open(node(id));
                Store store = Store.open(folder.store(), "new", new StoreOptions(8 << 20, 1 << 20, 8 << 20))) {
            return new Restored(
                    folder.identity().origin(),
                    store.revision(),
                    HexFormat.of().formatHex(store.view(StoreView::digest)));
        }
    }

    private NodeConfig node(String id) throws Exception {
        return ConfigLoader.load(config(id), List.of());
    }

    private Path config(String id) throws IOException {
        return Files.writeString(
                commands.directory.resolve(id + ".yaml"), """
                node_id: %s
                cluster_id: new
                data_dir: %s
                members:
                  - {id: a, raft: "a:1", http: "a:2"}
                  - {id: b, raft: "b:1", http: "b:2"}
                  - {id: c, raft: "c:1", http: "c:2"}
                """.formatted(id, commands.directory.resolve(id)));
    }
}
