package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.SmallFile;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hard state on disk: the term and the vote. The file is JRaft's, followed by a checksum, and by a second copy of
 * both in another block. Releases up to 0.5.0 wrote only JRaft's part. The term is also in memory,
 * where it can be read without JRaft's lock.
 *
 * <p>Before a node votes in a term, for itself or another, it must store that term here. So as long as the term in
 * memory is the old one, the node has not voted in a later one. JRaft calls this with its lock held.
 */
public final class RaftMeta implements RaftMetaStorage {

    private static final Logger LOG = LoggerFactory.getLogger(RaftMeta.class);

    /** The candidate of a node that has not voted in its term. */
    public static final String NO_VOTE = PeerId.emptyPeer().toString();

    private static final int SECOND_COPY = 4 << 10;
    private static final byte[] TYPE = "jraft.StablePBMeta".getBytes(StandardCharsets.US_ASCII);

    private final Path raft;
    private final Path file;
    private final AtomicLong term = new AtomicLong();
    private final Stopwatch writing;
    private final BooleanSupplier isNew;
    private volatile boolean hasVoted;
    private volatile Predicate<String> permit = candidate -> true;
    private PeerId votedFor = PeerId.emptyPeer();
    private Consumer<RaftException> failed = failure -> {};

    /**
     * @param writing runs while the file is written
     * @param isNew whether this node has never had an entry; called once the log is open
     */
    RaftMeta(Path raft, Stopwatch writing, BooleanSupplier isNew) {
        this.raft = raft;
        this.file = DataFiles.vote(raft);
        this.writing = writing;
        this.isNew = isNew;
    }

    /**
     * The content of the file.
     *
     * @param candidate as JRaft names a peer
     * @param corruption what is wrong with the file, although one copy is intact; null when nothing is
     */
    public record Vote(
            long term, String candidate, @Nullable String corruption) {}

    /**
     * @param required tests the candidate before each vote is stored, with JRaft's lock held. JRaft neither sends nor
     *     counts a vote that was not stored
     */
    public void require(Predicate<String> required) {
        permit = required;
    }

    /** Sets the term and the vote of a node that does not run. On disk when this returns. */
    public static void write(Path raft, long term, String candidate) throws IOException {
        Disk.replace(DataFiles.vote(raft), encodeBoth(term, candidate));
    }

    /**
     * Reads the file from the disk.
     *
     * @return null when there is no file
     * @throws CorruptException when both copies are corrupt
     */
    public static @Nullable Vote read(Path raft) throws IOException {
        SmallFile<Vote> file = SmallFile.read(DataFiles.vote(raft), RaftMeta::decode);
        if (file.corruption() != null) {
            throw new CorruptException(file.problem(), file.corruption());
        }
        return file.content();
    }

    /** Whether the file exists, and ends before its second copy. */
    public static boolean isShort(Path raft) throws IOException {
        Path file = DataFiles.vote(raft);
        return Disk.exists(file) && Files.size(file) < SECOND_COPY;
    }

    private static Vote decode(byte[] bytes) throws IOException {
        Vote vote = decode(bytes, 0);
        vote = vote == null ? decode(bytes, SECOND_COPY) : vote;
        if (vote == null) {
            throw new IOException("the node has forgotten its vote");
        }
        return vote;
    }

    /** Decodes the copy at a position. Returns null unless its bytes are exactly what its content encodes to. */
    private static @Nullable Vote decode(byte[] bytes, int at) {
        StablePBMeta meta;
        try {
            int start = at + TYPE.length + 2 * Integer.BYTES;
            int length = ByteBuffer.wrap(bytes).getInt(start - Integer.BYTES);
            meta = StablePBMeta.parseFrom(ByteBuffer.wrap(bytes, start, length));
        } catch (IOException | IndexOutOfBoundsException e) {
            return null;
        }
        byte[] one = encode(meta.getTerm(), meta.getVotedfor());
        boolean isOfEarlierRelease = Arrays.equals(bytes, Arrays.copyOf(one, one.length - Integer.BYTES));
        if (isOfEarlierRelease || Arrays.equals(bytes, encodeBoth(meta.getTerm(), meta.getVotedfor()))) {
            return new PeerId().parse(meta.getVotedfor()) ? new Vote(meta.getTerm(), meta.getVotedfor(), null) : null;
        }
        return Arrays.equals(bytes, at, Math.min(bytes.length, at + one.length), one, 0, one.length)
                ? new Vote(
                        meta.getTerm(), meta.getVotedfor(), "one of the two copies in raft/meta/raft_meta is damaged")
                : null;
    }

    private static byte[] encodeBoth(long term, String votedFor) {
        byte[] one = encode(term, votedFor);
        return ByteBuffer.allocate(SECOND_COPY + one.length)
                .put(one)
                .put(SECOND_COPY, one)
                .array();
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
            Vote vote = read(raft);
            if (vote != null) {
                votedFor = new PeerId();
                votedFor.parse(vote.candidate());
                term.set(vote.term());
            } else if (!isNew.getAsBoolean()) {
                throw new IllegalStateException("raft/meta/raft_meta is gone; the node has forgotten its vote");
            }
            return true;
        } catch (IOException e) {
            throw new IllegalStateException("raft/meta/raft_meta cannot be read: " + Disk.reason(e), e);
        }
    }

    /** Whether this node has voted since its start, for itself or another. Thread-safe. */
    boolean hasVoted() {
        return hasVoted;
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
        boolean isAllowed = permit.test(candidate.toString());
        return store(newTerm, isAllowed ? candidate : PeerId.emptyPeer()) && isAllowed;
    }

    private boolean store(long newTerm, PeerId candidate) {
        writing.start();
        term.set(newTerm);
        votedFor = candidate;
        if (!candidate.isEmpty()) {
            hasVoted = true;
        }
        try {
            Disk.replace(file, encodeBoth(newTerm, candidate.toString()));
            return true;
        } catch (IOException e) {
            LOG.error("cannot write {}: {}", file, Disk.reason(e));
            failed.accept(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "cannot write %s", file));
            return false;
        } finally {
            writing.stop();
        }
    }

    /** Does nothing, as each change is on disk already. */
    @Override
    public void shutdown() {}
}
