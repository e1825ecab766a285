package io.trivet.server.raft;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import java.net.InetAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs where this node listens to other members. Warns when that address is only reachable from its own machine
 * although members are on others: Debian and Ubuntu map a machine's own name to {@code 127.0.1.1} in
 * {@code /etc/hosts}. Resolves names, which may take seconds.
 */
final class ReachableCheck implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ReachableCheck.class);

    private final NodeConfig config;
    private final Function<String, @Nullable InetAddress> names;

    /** @param names resolves a host name */
    ReachableCheck(NodeConfig config, Function<String, @Nullable InetAddress> names) {
        this.config = config;
        this.names = names;
    }

    @Override
    public void run() {
        Address listen = config.raft().listen();
        LOG.info("{} listens to other members at {}", config.nodeId(), resolved(listen));
        String warning = warning();
        if (warning != null) {
            LOG.warn(warning);
        }
    }

    /** Why others cannot reach this node; null when no reason is known. */
    @Nullable String warning() {
        Address listen = config.raft().listen();
        if (!listen.equals(config.self().raft()) || !isLoopback(listen)) {
            return null; // a separate listen address may be behind a tunnel
        }
        for (NodeConfig.Member member : config.members()) {
            if (names.apply(member.raft().host()) != null && !isLoopback(member.raft())) {
                return "other machines cannot reach " + config.nodeId() + " at " + resolved(listen) + ", and "
                        + member.id() + " is at " + resolved(member.raft()) + ": set raft.listen to 0.0.0.0:"
                        + listen.port() + ", and http.listen likewise, or give this machine's name its real address in"
                        + " /etc/hosts";
            }
        }
        return null;
    }

    private boolean isLoopback(Address address) {
        InetAddress found = names.apply(address.host());
        return found != null && found.isLoopbackAddress();
    }

    /** The address, and what its name resolves to here. */
    private String resolved(Address address) {
        InetAddress found = names.apply(address.host());
        boolean literal = address.host().indexOf(':') >= 0
                || (found != null && found.getHostAddress().equals(address.host()));
        return found == null || literal ? address.toString() : address + " (" + found.getHostAddress() + ")";
    }
}
