package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.raft.node.PreVoteRules;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.PeerConnections;
import io.trivet.server.transport.TlsConnections;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's connections to and from other members. Incoming requests and replication have an I/O thread each. So
 * clients cannot keep these threads busy, and during an election JRaft may block the first until the second has
 * received a response. Responses to requests that this node sends for its clients arrive on the clients' I/O threads,
 * which process them.
 */
public final class MemberNetwork implements AutoCloseable {
    /** A JRaft service factory that also has the connections and the log for JRaft's messages. JRaft's client gets nothing else. */
    public interface ConnectionSource {
        PeerConnections connections();

        /** The entry at an index if this node's log has synced it, otherwise null. */
        @Nullable RaftEntry entry(long index);

        /**
         * Called when a member has synced these entries of this leader. Must not block.
         *
         * @param send sends that member a message that needs no response
         */
        void acknowledged(Address member, AppendEntriesRequest entries, Consumer<AppendEntriesRequest> send);

        /** See {@link MemberNetwork#mayAskForVote}. */
        boolean mayAskForVote(Address member);
    }

    /** JRaft may block one thread per candidate, while it waits for its lock and its log. */
    private static final int VOTE_THREADS = 4;

    private final Address address;
    private final Supplier<NodeIdentity> directory;
    private final IoThreads requestThread;
    private final IoThreads replicationThread;
    private final ExecutorService voteThreads;
    private final ExecutorService termThread;
    private final PeerConnections replication;
    private final PeerConnections requests;
    private final IdentityCheck identities;
    private final MemberNames names;
    private final LeaderConnection leader;
    private final JRaftRpcServer server;
    private final PeerTransport transport;
    private volatile @Nullable RaftGuards guards;

    /**
     * Receives nothing until {@link #listen}.
     *
     * @param directory the current identity of this node's data directory
     * @param clients the I/O threads that serve clients
     * @param tls null for plaintext connections
     * @param handler responds to the other members' requests; must not block
     */
    public MemberNetwork(
            Scheduler scheduler,
            NodeConfig config,
            Supplier<NodeIdentity> directory,
            IoThreads clients,
            @Nullable TlsConnections tls,
            Function<PeerRequest, CompletableFuture<PeerResponse>> handler) {
        this.directory = directory;
        address = config.raft().listen();
        requestThread = clients.startSibling("trivet-members", 1);
        replicationThread = clients.startSibling("trivet-replication", 1);
        voteThreads = scheduler.pool("trivet-votes", VOTE_THREADS);
        termThread = scheduler.pool("trivet-term", 1);
        leader = new LeaderConnection(scheduler);
        identities = new IdentityCheck(config, directory);
        names = new MemberNames(scheduler, config, directory, this::listOf);
        replication = new PeerConnections(scheduler, replicationThread, tls, MemberHandshake.with(identities, names));
        requests = new PeerConnections(scheduler, clients, tls, MemberHandshake.with(identities, names));
        server = new JRaftRpcServer(scheduler, requestThread, address, tls, identities, names, leader, handler);
        transport = new PeerTransport(config.clusterId(), config.limits().maxForwards(), requests);
    }

    private CompletableFuture<Membership> listOf(Address member, Deadline deadline) {
        return transport.ask(member, Question.INTRODUCTION, deadline).thenApply(Introduction::membership);
    }

    /**
     * Starts to listen to other members. JRaft's messages are refused until {@link #takePartInRaft}.
     *
     * @throws Refusal when the address is not available
     */
    public void listen() {
        if (!server.init(null)) {
            throw Reason.ADDRESS.because("cannot listen on the raft address " + address);
        }
    }

    /** Called once this node is part of a Raft group, and has a list of its members. */
    public void admitted(String group, Supplier<Membership> members) {
        identities.admitted(members);
        names.admitted(members);
        transport.admitted(group);
        leader.admitted(group);
    }

    /**
     * Accepts the certificates of members that the list lacks: voters whose removal is under way, or whose addition is not applied yet.
     *
     * @param addresses their Raft addresses; must not block
     */
    public void includeVoters(Supplier<List<Address>> addresses) {
        names.includeVoters(addresses);
    }

    /**
     * From now on this node votes, asks for votes, and acknowledges entries.
     *
     * @param executor runs the transfers of snapshots, which JRaft receives and sends on the thread of the request
     * @param firstTerm the term of the cluster incarnation's first entry
     */
    public void takePartInRaft(Executor executor, PreVoteRules rules, RaftGuards guards, long firstTerm) {
        this.guards = guards;
        server.takePartInRaft(
                executor,
                new VoteRequestProcessor(
                        voteThreads, rules, guards, firstTerm, directory.get().fence()),
                guards,
                termThread);
    }

    /** Whether this node may ask a member for its pre-vote; never before {@link #takePartInRaft}. Does not block. */
    public boolean mayAskForVote(Address member) {
        RaftGuards installed = guards;
        return installed != null && installed.asks().test(member);
    }

    /**
     * Sets which nodes may fetch data for their repair. Until this is called, none may.
     *
     * @param instances tests a node's instance; must not block
     */
    public void giveDataTo(Predicate<String> instances) {
        server.giveDataTo(instances);
    }

    /** From now on this node neither votes nor acknowledges entries, also if {@link #takePartInRaft} comes later. */
    public void leaveRaft() {
        server.leaveRaft();
    }

    /** Like {@link #leaveRaft}, and also stops this node from requesting votes and sending entries. */
    public void isolate() {
        leaveRaft();
        replication.close();
    }

    /** The connection over which this node receives its leader's messages. */
    public LeaderConnection leaderConnection() {
        return leader;
    }

    /** Runs a task after a delay, on the I/O thread that receives the other members' requests. It must not block. */
    public void onRequestThread(long nanos, Runnable task) {
        Duration wholeMillis = Duration.ofMillis(Math.ceilDiv(nanos, TimeUnit.MILLISECONDS.toNanos(1)));
        requestThread.after(wholeMillis, task);
    }

    /** Stops receiving; this node can still send. */
    public void stopListening() {
        server.shutdown();
    }

    /** The server as JRaft knows it. */
    public RpcServer rpcServer() {
        return server;
    }

    /** Sends requests to other members. */
    public PeerTransport transport() {
        return transport;
    }

    /** The connections for JRaft's messages. */
    public PeerConnections replication() {
        return replication;
    }

    /** Must be called every ten seconds. */
    public void keepAlive() {
        requests.keepAlive();
        replication.keepAlive();
        server.closeSilent();
    }

    @Override
    public void close() {
        server.shutdown();
        requests.close();
        replication.close();
        replicationThread.close();
        requestThread.close();
        voteThreads.shutdownNow(); // a thread may wait forever for a log that has just stopped
        termThread.shutdown();
    }
}
