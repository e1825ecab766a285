package io.trivet.server.raft.repair;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link AcknowledgedPosition} of each other member, and detects from their records that this node has lost writes.
 *
 * <p>A leader records what its followers acknowledge, and sends them these positions twice a second while they change.
 * A node that starts exchanges positions with each member that it reaches. It must do so before it votes for that
 * member or asks for its vote. Once it has voted, the positions no longer stop it: the cluster may have continued
 * without the lost writes, and then the member that still has them must exit.
 *
 * <p>Thread-safe. Has a thread of its own, which writes the {@link PositionsFile}.
 */
public final class PositionExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PositionExchange.class);
    private static final int VERSION = 1;
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** The timeout of an exchange. It is longer than this node blocks, as a late response still counts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration VOTE_TIMEOUT = Duration.ofMillis(300);

    /** This node's part in Raft. Nothing blocks. */
    public interface Self {
        Position position();

        /** Whether it has voted since its start. */
        boolean hasVoted();

        /** The id of the member that leads; null when none is known. */
        default @Nullable String leader() {
            return null;
        }
    }

    private final Scheduler scheduler;
    private final NodeConfig.Member address;
    private final Path raft;
    private final Members members;
    private final Store store;
    private final PeerTransport transport;
    private final TimerThread thread;
    private final Map<String, AcknowledgedPosition> positions;
    private final Set<Address> exchanged = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean hasChanged = new AtomicBoolean(true);
    private final CompletableFuture<Refusal> lostWrites = new CompletableFuture<>();
    private volatile Self self;

    /** @param starting this node's state until {@link #start} */
    public PositionExchange(
            Scheduler scheduler,
            NodeConfig config,
            Path raft,
            Members members,
            Store store,
            PeerTransport transport,
            Self starting)
            throws IOException {
        this.scheduler = scheduler;
        this.address = config.self();
        this.raft = raft;
        this.members = members;
        this.store = store;
        this.transport = transport;
        this.thread = scheduler.timer("trivet-marks");
        this.positions = new ConcurrentHashMap<>(
                PositionsFile.read(raft, members.incarnation().id()).positions());
        this.self = starting;
    }

    /**
     * Asks all members, before Raft starts. Blocks for up to a second while one is silent and no leader has responded.
     *
     * @throws Refusal when a member knows that this node had acknowledged more than it has
     */
    public void requireNoLostWrites() {
        await(
                Responses.until(others(), Deadline.after(TIMEOUT, scheduler), this::exchange, leads -> leads),
                START_TIMEOUT);
        if (lostWrites.isDone()) {
            throw lostWrites.join();
        }
    }

    /** Waits for a future, and returns whether it has completed in time. */
    private boolean await(CompletableFuture<?> asked, Duration timeout) {
        return Deadline.after(timeout, scheduler)
                .bound(asked, () -> FailureException.late("a member is silent"))
                .handle((result, late) -> late == null)
                .join();
    }

    /** @param stop receives a description of the lost writes, on any thread; must not block */
    public void start(Self running, Consumer<String> stop) {
        self = running;
        lostWrites.thenAccept(proof -> stop.accept(String.valueOf(proof.getMessage())));
        schedule();
    }

    /**
     * Whether this node may vote for a candidate. If they have not exchanged positions since this node's start, does
     * that first, and blocks for a moment.
     */
    public boolean mayVoteFor(Address candidate) {
        return (!needsExchange(candidate) || await(exchange(candidate), VOTE_TIMEOUT)) && !lostWrites.isDone();
    }

    /**
     * Whether this node may ask a voter for its vote. If they have not exchanged positions since this node's start,
     * starts that and returns false; the voter is then asked in the next election. Does not block.
     */
    public boolean mayAskForVote(Address voter) {
        if (needsExchange(voter)) {
            exchange(voter);
            return false;
        }
        return !lostWrites.isDone();
    }

    private boolean needsExchange(Address member) {
        return !self.hasVoted() && !exchanged.contains(member);
    }

    /** Records that a member has stored a term, and synced the entries of that term's leader up to an index. */
    public void acknowledged(Address peer, long term, long index) {
        String id = members.nodeId(peer);
        Member member = id == null ? null : members.current().member(id);
        if (member != null && !member.instance().isEmpty()) {
            add(member.instance(), new AcknowledgedPosition(term, index, 0));
        }
    }

    private void add(String instance, AcknowledgedPosition acknowledgedPosition) {
        AcknowledgedPosition before = of(instance);
        if (!instance.equals(members.instance())
                && !positions
                        .merge(instance, acknowledgedPosition, AcknowledgedPosition::merge)
                        .equals(before)) {
            hasChanged.set(true);
            schedule();
        }
    }

    AcknowledgedPosition of(String instance) {
        return positions.getOrDefault(instance, AcknowledgedPosition.NONE);
    }

    private void schedule() {
        if (!isScheduled.get()
                && isScheduled.compareAndSet(false, true)
                && !thread.executor().isShutdown()) {
            thread.after(INTERVAL.toNanos(), this::run);
        }
    }

    private void run() {
        isScheduled.set(false);
        boolean isChanged = hasChanged.getAndSet(false);
        List<Address> pending = others().stream().filter(this::needsExchange).toList();
        (isChanged && leads() ? others() : pending).forEach(this::exchange);
        if (!pending.isEmpty()) {
            schedule();
        }
        if (isChanged) {
            save();
        }
    }

    private boolean leads() {
        return address.id().equals(self.leader());
    }

    private List<Address> others() {
        return members.others(address.id());
    }

    private synchronized void save() {
        members.current().removed().forEach(positions::remove);
        List<Address> all = new ArrayList<>(others());
        all.add(address.raft());
        try {
            new PositionsFile(members.incarnation().id(), all, Map.copyOf(positions)).write(raft);
        } catch (IOException e) {
            LOG.debug("the marks are only in memory", e);
        }
    }

    /**
     * Exchanges positions with a member. Completes with whether it leads; never fails. A member that refuses will start
     * the exchange itself once it has started.
     */
    private CompletableFuture<Boolean> exchange(Address other) {
        return exchange(other, Deadline.after(TIMEOUT, scheduler));
    }

    private CompletableFuture<Boolean> exchange(Address other, Deadline deadline) {
        return transport
                .ask(other, PeerRequest.Kind.MARKS, message(), deadline)
                .thenApply(response -> {
                    boolean leads = response.result() == PeerResponse.Result.OK && receive(response.body());
                    exchanged.add(other);
                    return leads;
                })
                .exceptionally(failure -> {
                    if (transport.troubles(List.of(other)).isEmpty()) {
                        exchanged.add(other);
                    }
                    return false;
                });
    }

    /** Receives another member's positions, and responds with this node's. */
    public byte[] respond(byte[] request) {
        receive(request);
        return message();
    }

    /**
     * Encodes all positions, including this node's own. That one is durable: the log has synced what the store has
     * applied, and the term was stored before that.
     */
    private byte[] message() {
        Map<String, AcknowledgedPosition> all = new HashMap<>(positions);
        all.put(members.instance(), new AcknowledgedPosition(store.appliedTerm(), 0, store.appliedIndex()));
        ByteWriter out = new ByteWriter(1 << 9)
                .unsignedByte(VERSION)
                .text(address.id())
                .text(address.raft().toString())
                .text(members.instance())
                .bool(leads());
        return PositionsFile.writePositions(all, out).toBytes();
    }

    /** Checks and merges a member's positions. Returns whether the sender claims to lead. */
    private boolean receive(byte[] message) {
        ByteReader in = new ByteReader(message, "a member's marks");
        in.version(VERSION);
        String id = in.text();
        Address from = Address.parse(in.text());
        String instance = in.text();
        boolean leads = in.bool();
        Map<String, AcknowledgedPosition> reported = PositionsFile.readPositions(in);
        check(id, reported.getOrDefault(members.instance(), AcknowledgedPosition.NONE));
        // Only the leader is trusted about third members. Any other may have writes that the cluster has lost, and its
        // positions would stop the members that have continued.
        reported.keySet().removeIf(about -> !about.equals(instance) && !id.equals(self.leader()));
        reported.forEach(this::add);
        exchanged.add(from);
        return leads;
    }

    private void check(String witness, AcknowledgedPosition acknowledgedPosition) {
        Self now = self;
        Position position = now.position();
        if (acknowledgedPosition.exceeds(position) && !now.hasVoted()) {
            lostWrites.complete(acknowledgedPosition.lostBy(position, witness));
        }
    }

    @Override
    public void close() {
        thread.close();
        if (hasChanged.get()) {
            save();
        }
    }
}
