package io.trivet.server.raft;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a node has from the first phase of its start, and all later ones need.
 *
 * @param folder locked by this process
 * @param version of this software, which other members see
 * @param fatal ends the process
 * @param waiting receives what the node is waiting for, until it serves
 * @param clients the I/O threads that serve clients
 * @param tls for the connections between members; null for connections without
 * @param closer closes what it is given when the node stops or does not start, the last one first
 */
public record LocalNode(
        Scheduler scheduler,
        NodeConfig config,
        MemoryBudget memory,
        DataFolder folder,
        String version,
        FatalErrorHandler fatal,
        Consumer<String> waiting,
        Metrics metrics,
        IoThreads clients,
        @Nullable TlsConnections tls,
        Consumer<AutoCloseable> closer) {
    /** Returns a part, which is closed with the node. */
    public <T extends AutoCloseable> T opened(T part) {
        closer.accept(part);
        return part;
    }

    TimerThread timer(String name) {
        return opened(scheduler.timer(name));
    }

    /** It does not listen yet. */
    MemberNetwork network(PeerService peers) {
        return new MemberNetwork(scheduler, config, folder::identity, clients, tls, peers);
    }
}
