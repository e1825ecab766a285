package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.CRC64;
import com.alipay.sofa.jraft.util.CrcUtil;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Lock;

/**
 * All that Trivet uses of JRaft's internals. This class is in JRaft's package to see what is visible only there, and
 * has all reflection into JRaft. It fails to load if an upgrade has moved a field or changed its type, and then
 * {@code InternalsTest} fails too.
 */
public final class Internals {
    private static final VarHandle APPLIER = field(NodeImpl.class, "fsmCaller", FSMCaller.class);
    private static final VarHandle LOG = field(NodeImpl.class, "logManager", LogManager.class);
    private static final VarHandle CONFIGURATION = field(NodeImpl.class, "conf", ConfigurationEntry.class);
    private static final VarHandle ELECTION_TIMER = field(NodeImpl.class, "electionTimer", RepeatedTimer.class);
    private static final VarHandle COMMIT_INDEX = field(BallotBox.class, "lastCommittedIndex", long.class);
    private static final VarHandle ENTRIES = field(IteratorWrapper.class, "impl", IteratorImpl.class);
    private static final VarHandle ENTRIES_LOG = field(IteratorImpl.class, "logManager", LogManager.class);
    private static final VarHandle ENTRIES_END = field(IteratorImpl.class, "committedIndex", long.class);
    private static final VarHandle ENTRIES_INDEX = field(IteratorImpl.class, "currentIndex", long.class);
    private static final VarHandle CHECKSUMS = field(CrcUtil.class, "CRC_64_THREAD_LOCAL", ThreadLocal.class);
    private static final Class<?> CHANGE_TYPE = nested(NodeImpl.class, "ConfigurationCtx");
    private static final VarHandle CHANGE = field(NodeImpl.class, "confCtx", CHANGE_TYPE);
    private static final VarHandle CATCHING_UP = field(CHANGE_TYPE, "addingPeers", List.class);
    private static final MethodHandle END_CHANGE = method(CHANGE_TYPE, "reset", Status.class);

    private Internals() {}

    static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            VarHandle field = MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .unreflectVarHandle(owner.getDeclaredField(name));
            if (!field.varType().equals(type)) {
                throw new NoSuchFieldException(name);
            }
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this version of JRaft has no " + type.getSimpleName() + " " + owner.getSimpleName() + "." + name,
                    e);
        }
    }

    private static Class<?> nested(Class<?> owner, String name) {
        try {
            return MethodHandles.lookup().findClass(owner.getName() + "$" + name);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of JRaft has no class " + name, e);
        }
    }

    private static MethodHandle method(Class<?> owner, String name, Class<?> parameter) {
        try {
            return MethodHandles.lookup().findVirtual(owner, name, MethodType.methodType(void.class, parameter));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of JRaft has no " + owner.getSimpleName() + "." + name, e);
        }
    }

    /** JRaft's public methods for the applied index take its lock. */
    public static FSMCaller applier(NodeImpl node) {
        return (FSMCaller) APPLIER.get(node);
    }

    public static LogManager log(NodeImpl node) {
        return (LogManager) LOG.get(node);
    }

    /** The ballot box, which has the commit index. JRaft's public method returns the apply thread's, which lags. */
    public static BallotBox ballots(NodeImpl node) {
        return node.getBallotBox();
    }

    /** JRaft's public methods return only the new voters during a change, and only on a leader. */
    public static ConfigurationEntry configuration(NodeImpl node) {
        return node.getConf();
    }

    /**
     * Makes a follower whose removal may be uncommitted use the joint configuration before it, as JRaft lets only
     * voters ask for votes. JRaft returns to the log's last configuration with the next entry. If the node wins, it
     * repeats both steps of the change.
     */
    public static void resumeJointConfiguration(NodeImpl node) {
        node.writeLock.lock();
        try {
            ConfigurationEntry last = node.getConf();
            long index = last.getId().getIndex();
            if (node.getNodeState() == State.STATE_FOLLOWER
                    && !last.contains(node.getServerId())
                    && index > applier(node).getLastAppliedIndex()) {
                ConfigurationEntry joint = log(node).getConfiguration(index - 1);
                if (joint.contains(node.getServerId())) {
                    CONFIGURATION.set(node, joint);
                }
            }
        } finally {
            node.writeLock.unlock();
        }
    }

    /**
     * Makes a follower in a term forget its leader, and restarts its election timer. JRaft's own timer would forget it only
     * together with a pre-vote.
     */
    public static void forgetLeader(NodeImpl node, long term) {
        node.writeLock.lock();
        try {
            if (node.getNodeState() == State.STATE_FOLLOWER) {
                node.increaseTermTo(term, new Status(RaftError.ERAFTTIMEDOUT, "Lost connection from leader."));
            }
        } finally {
            node.writeLock.unlock();
        }
    }

    /** Like {@link NodeImpl#addPeer}, which would also carry out what a leader has decided in an earlier term. */
    public static void addPeerInTerm(NodeImpl node, long term, PeerId peer, Closure done) {
        node.writeLock.lock();
        try {
            if (node.getCurrentTerm() == term) {
                node.addPeer(peer, done);
                return;
            }
        } finally {
            node.writeLock.unlock();
        }
        done.run(new Status(RaftError.EPERM, "the leader has changed"));
    }

    /**
     * Ends an {@code addPeer} that has appended nothing yet, as JRaft does when the peer falls silent. It has no public way to do so, and
     * ignores a late acknowledgement afterwards.
     *
     * @return whether the peer was still catching up
     */
    public static boolean cancelCatchUp(NodeImpl node, PeerId peer) {
        node.writeLock.lock();
        try {
            Object change = CHANGE.get(node);
            boolean isCatchingUp = ((List<?>) CATCHING_UP.get(change)).contains(peer);
            if (isCatchingUp) {
                END_CHANGE.invoke(change, new Status(RaftError.ECANCELED, "the members have changed"));
            }
            return isCatchingUp;
        } catch (Throwable e) {
            throw new IllegalStateException("JRaft cannot end the catch-up of " + peer, e);
        } finally {
            node.writeLock.unlock();
        }
    }

    public static Lock readLock(NodeImpl node) {
        return node.readLock;
    }

    /**
     * Does what JRaft 1.4.1 leaves out when a node starts. Must be called before the node exchanges any message.
     *
     * <ul>
     *   <li>A learner's election timer is never started, even if it becomes a voter later. Such a node would never
     *       start an election. A learner's timer does no harm: it asks for no votes.
     *   <li>If the newest configuration has a single voter, every node treats its whole log as committed: a learner
     *       too, and both voters while one is leaving. Then it would apply nothing until the next entry comes.
     * </ul>
     */
    public static void completeStart(NodeImpl node) {
        if (node.getConf().containsLearner(node.getServerId())) {
            ((RepeatedTimer) ELECTION_TIMER.get(node)).start();
        }
        if (!node.getConf().listPeers().equals(Set.of(node.getServerId()))) {
            COMMIT_INDEX.set(node.getBallotBox(), node.getLastAppliedLogIndex());
        }
    }

    /**
     * Continues after the last entry that the store has applied, without reading those before. After a start, JRaft commits all entries
     * since the last snapshot again, which may be a million. Called on the apply thread.
     *
     * @return the configuration as of the last entry that is skipped
     */
    public static ConfigurationEntry skipApplied(Iterator committed, long applied) {
        IteratorImpl entries = (IteratorImpl) ENTRIES.get(committed);
        long last = Math.min(applied, (long) ENTRIES_END.get(entries));
        ConfigurationEntry configuration = ((LogManager) ENTRIES_LOG.get(entries)).getConfiguration(last);
        ENTRIES_INDEX.set(entries, last);
        entries.next();
        return configuration;
    }

    /** Where JRaft keeps each thread's checksum. */
    @SuppressWarnings("unchecked") // the field's declared type
    public static ThreadLocal<CRC64> checksums() {
        return (ThreadLocal<CRC64>) CHECKSUMS.get();
    }
}
