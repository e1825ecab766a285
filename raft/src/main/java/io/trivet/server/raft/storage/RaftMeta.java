package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.trivet.statemachine.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The term and the vote on disk. The file is JRaft's, followed by a checksum: releases up to 0.5.0 read no further, and leave the
 * checksum out when they write it. The term is also in memory, where it can be read without JRaft's lock.
 *
 * <p>Before a node votes in a term, for itself or another, it stores that term here. So as long as the term in memory
 * is the old one, the node has not voted in a later one. JRaft calls this with its lock.
 */
public final class RaftMeta implements RaftMetaStorage {

    private static final Logger LOG = LoggerFactory.getLogger(RaftMeta.class);
    private static final String FILE = "raft_meta";
    private static final byte[] TYPE = "jraft.StablePBMeta".getBytes(StandardCharsets.US_ASCII);

    private final Path file;
    private final AtomicLong term;
    private final Stopwatch writing;
    private final BooleanSupplier isNew;
    private PeerId votedFor = PeerId.emptyPeer();
    private Consumer<RaftException> failed = failure -> {};

    /**
     * @param term is set to each new term before that is stored
     * @param writing runs while the file is written
     * @param isNew whether this node has never had an entry; asked once the log is open
     */
    RaftMeta(String uri, AtomicLong term, Stopwatch writing, BooleanSupplier isNew) {
        this.file = Path.of(uri, FILE);
        this.term = term;
        this.writing = writing;
        this.isNew = isNew;
    }

    /**
     * Sets the term of a node that does not run, and has not voted in that term. On disk when this returns.
     *
     * @param folder a node's {@code raft/meta}
     */
    public static void write(Path folder, long term) throws IOException {
        Disk.replace(folder.resolve(FILE), encode(term, PeerId.emptyPeer().toString()));
    }

    private static byte[] encode(long term, String votedFor) {
        byte[] message = StablePBMeta.newBuilder()
                .setTerm(term)
                .setVotedfor(votedFor)
                .build()
                .toByteArray();
        ByteBuffer bytes = ByteBuffer.allocate(TYPE.length + message.length + 3 * Integer.BYTES);
        bytes.putInt(TYPE.length).put(TYPE).putInt(message.length).put(message);
        CRC32C sum = new CRC32C();
        sum.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) sum.getValue()).array();
    }

    /** The vote is synced before any entry. So a node that has entries and no vote has lost it. */
    @Override
    public boolean init(RaftMetaStorageOptions options) {
        failed = options.getNode()::onError;
        try {
            if (Disk.exists(file)) {
                load(Files.readAllBytes(file));
            } else if (!isNew.getAsBoolean()) {
                throw new IllegalStateException("raft/meta/raft_meta is gone; the node has forgotten its vote");
            }
            return true;
        } catch (IOException e) {
            throw new IllegalStateException("raft/meta/raft_meta cannot be read: " + Disk.reason(e), e);
        }
    }

    /** The file must be exactly what its content encodes to, with the checksum or without. */
    private void load(byte[] bytes) {
        StablePBMeta meta;
        try {
            int start = TYPE.length + 2 * Integer.BYTES;
            int length = ByteBuffer.wrap(bytes).getInt(start - Integer.BYTES);
            meta = StablePBMeta.parseFrom(ByteBuffer.wrap(bytes, start, length));
        } catch (IOException | IndexOutOfBoundsException e) {
            throw damaged(e);
        }
        byte[] expected = encode(meta.getTerm(), meta.getVotedfor());
        boolean isOld = Arrays.equals(bytes, Arrays.copyOf(expected, expected.length - Integer.BYTES));
        votedFor = new PeerId();
        if (!(isOld || Arrays.equals(bytes, expected)) || !votedFor.parse(meta.getVotedfor())) {
            throw damaged(null);
        }
        term.set(meta.getTerm());
        if (isOld) {
            addChecksum(expected);
        }
    }

    private static IllegalStateException damaged(@Nullable Throwable cause) {
        return new IllegalStateException("raft/meta/raft_meta is damaged; the node has forgotten its vote", cause);
    }

    /** For the file of an earlier release. A node starts without it on a full disk. */
    private void addChecksum(byte[] content) {
        try {
            Disk.replace(file, content);
        } catch (IOException e) {
            LOG.warn("cannot add a checksum to {}: {}", file, Disk.reason(e));
        }
    }

    @Override
    public long getTerm() {
        return term.get();
    }

    @Override
    public PeerId getVotedFor() {
        return votedFor;
    }

    @Override
    public boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, votedFor);
    }

    @Override
    public boolean setVotedFor(PeerId candidate) {
        return setTermAndVotedFor(getTerm(), candidate);
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId candidate) {
        writing.start();
        term.set(newTerm);
        votedFor = candidate;
        try {
            Disk.replace(file, encode(newTerm, candidate.toString()));
            return true;
        } catch (IOException e) {
            LOG.error("cannot write {}: {}", file, Disk.reason(e));
            failed.accept(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "cannot write %s", file));
            return false;
        } finally {
            writing.stop();
        }
    }

    /** Each change is on disk already. */
    @Override
    public void shutdown() {}
}
