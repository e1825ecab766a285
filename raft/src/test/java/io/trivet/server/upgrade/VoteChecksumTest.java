package io.trivet.server.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import io.trivet.server.directory.CopyMarker;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.storage.RaftMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoteChecksumTest {
    private static final String CANDIDATE = "127.0.0.1:7001";

    @TempDir
    private Path raft;

    @BeforeEach
    void makeDirectories() throws IOException {
        for (Path directory : DataFiles.directories(raft)) {
            Files.createDirectories(directory);
        }
    }

    /** Releases up to 0.5.0 use JRaft's class. */
    @Test
    void when_aVoteHasNoChecksum_then_itGetsOne_andTheReplicaCountsAsACopy() throws IOException {
        LocalRaftMetaStorage old = new LocalRaftMetaStorage(DataFiles.meta(raft).toString(), new RaftOptions());
        RaftMetaStorageOptions options = new RaftMetaStorageOptions();
        options.setNode(new NodeImpl());
        assertTrue(old.init(options));
        old.setTermAndVotedFor(7, PeerId.parsePeer(CANDIDATE));
        long withoutChecksum = Files.size(DataFiles.vote(raft));

        VoteChecksum.add(raft);

        assertEquals(new RaftMeta.Vote(7, CANDIDATE, null), RaftMeta.read(raft));
        assertEquals(4096 + withoutChecksum + Integer.BYTES, Files.size(DataFiles.vote(raft)));
        assertTrue(CopyMarker.exists(DataFiles.snapshots(raft)));
    }

    @Test
    void when_thereIsNoVoteOrOneWithAChecksum_then_theReplicaStaysIndependent() throws IOException {
        VoteChecksum.add(raft);
        RaftMeta.write(raft, 7, CANDIDATE);
        VoteChecksum.add(raft);
        assertFalse(CopyMarker.exists(DataFiles.snapshots(raft)));
    }
}
