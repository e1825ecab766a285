package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.statemachine.command.CorruptException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMetaTest {
    private static final PeerId CANDIDATE = new PeerId("127.0.0.1", 1);

    @TempDir
    Path raft;

    private Path folder;

    private boolean isNew = true;

    @BeforeEach
    void makeFolder() throws IOException {
        folder = Files.createDirectory(raft.resolve("meta"));
    }

    private RaftMeta open() {
        RaftMeta meta = new RaftMeta(folder.getParent(), new Stopwatch(new ManualScheduler()), () -> isNew);
        RaftMetaStorageOptions options = new RaftMetaStorageOptions();
        options.setNode(new NodeImpl());
        assertTrue(meta.init(options));
        return meta;
    }

    @Test
    void when_termIsStored_then_itIsInMemoryToo_andAfterTheNextStart() {

        RaftMeta meta = open();
        assertEquals(0, meta.getTerm());
        meta.setTermAndVotedFor(7, CANDIDATE);
        assertEquals(7, meta.getTerm());
        meta.setTerm(8);
        assertEquals(8, meta.getTerm());
        meta.shutdown();

        isNew = false;

        assertEquals(8, open().getTerm());
    }

    /** A vote that is given although it cannot be stored must not be one that nobody knows of. */
    @Test
    void when_termCannotBeStored_then_itIsInMemoryAllTheSame() throws Exception {

        RaftMeta meta = open();
        Files.delete(folder);
        Files.createFile(folder);
        try {
            meta.setTermAndVotedFor(7, CANDIDATE);
        } catch (RuntimeException e) {
            // JRaft tells its node, which is none here
        }
        assertEquals(7, meta.getTerm());
    }

    @Test
    void when_aNodeHasEntriesButNoVote_then_itHasLostItsVote() {
        isNew = false;
        IllegalStateException refusal = assertThrows(IllegalStateException.class, () -> open());
        assertEquals("raft/meta/raft_meta is gone; the node has forgotten its vote", refusal.getMessage());
    }

    @Test
    void when_aBitOfTheFileIsFlipped_then_thatIsNoticedAndTheVoteIsKept() throws Exception {
        open().setTermAndVotedFor(7, CANDIDATE);
        Path file = folder.resolve("raft_meta");
        byte[] right = Files.readAllBytes(file);

        for (int bit = 0; bit < right.length * Byte.SIZE; bit += bit < 500 || bit > 32_700 ? 1 : 101) {
            byte[] wrong = right.clone();
            wrong[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file, wrong);
            RaftMeta.Vote vote = RaftMeta.read(folder.getParent());
            assertEquals(7, vote.term(), "bit " + bit);
            assertEquals(CANDIDATE.toString(), vote.candidate(), "bit " + bit);
            assertNotNull(vote.corruption(), "bit " + bit);
        }
    }

    @Test
    void when_bothCopiesAreDamaged_then_theVoteIsLost() throws Exception {
        open().setTermAndVotedFor(7, CANDIDATE);
        Path file = folder.resolve("raft_meta");
        byte[] wrong = Files.readAllBytes(file);
        wrong[27] ^= 1;
        wrong[4096 + 27] ^= 1;

        for (byte[] content : List.of(wrong, new byte[wrong.length], new byte[0])) {
            Files.write(file, content);
            assertThrows(CorruptException.class, () -> open());
        }
    }
}
