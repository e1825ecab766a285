package io.trivet.server.raft;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.join.FormingOrder;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of the first phase of a node's start, which all later phases need.
 *
 * @param directory locked by this process
 * @param version the version of this software, which other members see
 * @param fatal exits the process
 * @param waiting receives what the node is waiting for, until it serves
 * @param clients the I/O threads that serve clients
 * @param tls secures the connections between members; null for plaintext
 * @param closer closes what it is given, in reverse order, when the node stops or fails to start
 */
public record LocalNode(
        Scheduler scheduler,
        NodeConfig config,
        MemoryBudget memory,
        DataDirectory directory,
        String version,
        FatalErrorHandler fatal,
        Consumer<String> waiting,
        FormingOrder formingOrder,
        Metrics metrics,
        IoThreads clients,
        @Nullable TlsConnections tls,
        Consumer<AutoCloseable> closer) {
    /** Registers a part to be closed with the node, and returns it. */
    public <T extends AutoCloseable> T opened(T part) {
        closer.accept(part);
        return part;
    }

    TimerThread timer(String name) {
        return opened(scheduler.timer(name));
    }

    /** Creates the member network, which does not listen yet. */
    MemberNetwork network(PeerService peers) {
        return new MemberNetwork(scheduler, config, directory::identity, clients, tls, peers);
    }
}
