package io.trivet.server.raft.health;

import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which members do not keep up, only on the leader and once for each change. Used by one thread at a time. */
public final class LagMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LagMonitor.class);

    private enum State {
        KEEPING_UP,
        LAGGING,
        UNREACHABLE
    }

    private final long lagWarning;
    private final PeerTransport transport;
    private final Map<String, State> states = new HashMap<>();

    /**
     * @param lagWarning how many log entries a member may lag before that is logged
     * @param transport knows why a member does not respond
     */
    public LagMonitor(long lagWarning, PeerTransport transport) {
        this.lagWarning = lagWarning;
        this.transport = transport;
    }

    /** Compares the members' status with the previous one. */
    public synchronized void update(ClusterStatus cluster) {
        states.keySet()
                .retainAll(cluster.members().stream()
                        .map(view -> view.member().id())
                        .toList());
        cluster.members().forEach(this::update);
    }

    /** Clears all state: another node leads now, and watches the members. */
    public synchronized void reset() {
        states.clear();
    }

    private void update(MemberView member) {
        State now = state(member);
        State before = states.put(member.member().id(), now);
        if (now == (before == null ? State.KEEPING_UP : before)) {
            return;
        }
        String id = member.member().id();
        switch (now) {
            case KEEPING_UP -> LOG.info("{} keeps up again", id);
            case LAGGING -> LOG.warn("{} lags by {} log entries", id, member.lag());
            case UNREACHABLE -> {
                String why = transport.troubles(List.of(member.member().raft()));
                LOG.warn("{} does not answer at {}{}", id, member.member().raft(), why.isEmpty() ? "" : ": " + why);
            }
        }
    }

    private State state(MemberView member) {
        if (member.status().role() == Role.UNREACHABLE) {
            return State.UNREACHABLE;
        }
        return member.lag() > lagWarning ? State.LAGGING : State.KEEPING_UP;
    }
}
