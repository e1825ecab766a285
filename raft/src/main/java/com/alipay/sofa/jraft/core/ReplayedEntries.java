package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.storage.LogManager;

/**
 * The entries that JRaft commits once more after a start. It takes for granted that a state machine begins with the last snapshot, and
 * reads all entries since then, which may be a million. The store has kept what most of them did.
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class ReplayedEntries {
    private ReplayedEntries() {}

    /**
     * Goes on with the entry behind the last one that was applied, without reading those between. Called on the apply thread.
     *
     * @param committed as JRaft gives it to the state machine
     * @param applied the index of the last entry that was applied
     * @param machine is told the voters as of the last entry that is left out
     */
    public static void skip(Iterator committed, long applied, StateMachine machine) {
        IteratorImpl entries = PrivateField.get(committed, "impl", IteratorImpl.class);
        long last = Math.min(applied, PrivateField.get(entries, "committedIndex", Long.class));
        LogManager log = PrivateField.get(entries, "logManager", LogManager.class);
        machine.onConfigurationCommitted(
                new Configuration(log.getConfiguration(last).getConf().listPeers()));
        PrivateField.set(entries, "currentIndex", last);
        entries.next();
    }
}
