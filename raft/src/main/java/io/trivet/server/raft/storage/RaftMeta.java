package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The term and the vote on disk, as JRaft stores them. The term is also in memory, where it can be read without JRaft's
 * lock.
 *
 * <p>Before a node votes in a term, for itself or another, it stores that term here. So as long as the term in memory
 * is the old one, the node has not voted in a later one.
 */
public final class RaftMeta extends LocalRaftMetaStorage {
    private static final String FILE = "raft_meta";

    private final Path file;
    private final AtomicLong inMemory;
    private final BooleanSupplier isNew;

    /**
     * @param term is set to each new term before that is stored
     * @param isNew whether this node has never had an entry; asked once the log is open
     */
    RaftMeta(String uri, RaftOptions options, AtomicLong term, BooleanSupplier isNew) {
        super(uri, options);
        this.file = Path.of(uri, FILE);
        this.inMemory = term;
        this.isNew = isNew;
    }

    /**
     * Sets the term of a node that does not run, and has not voted in that term. On disk when this returns.
     *
     * @param folder a node's {@code raft/meta}
     */
    public static void write(Path folder, long term) throws IOException {
        Path file = folder.resolve(FILE);
        StablePBMeta meta = StablePBMeta.newBuilder()
                .setTerm(term)
                .setVotedfor(PeerId.emptyPeer().toString())
                .build();
        if (!new ProtoBufFile(file.toString()).save(meta, true)) {
            throw new IOException("cannot write " + file);
        }
    }

    /** The vote is synced before any entry. So a node that has entries and no vote has lost it. */
    @Override
    public boolean init(RaftMetaStorageOptions options) {
        if (!Files.exists(file) && !isNew.getAsBoolean()) {
            throw new IllegalStateException("raft/meta/raft_meta is gone; the node has forgotten its vote");
        }
        boolean loaded = super.init(options);
        if (loaded) {
            inMemory.set(getTerm());
        }
        return loaded;
    }

    @Override
    public boolean setTerm(long term) {
        inMemory.set(term);
        return super.setTerm(term);
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId candidate) {
        inMemory.set(term);
        return super.setTermAndVotedFor(term, candidate);
    }
}
