package io.trivet.bench.load.compare;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.system.EtcdTarget;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.zookeeper.ZooKeeperTarget;
import java.nio.file.Path;
import java.util.Locale;

/** A system to compare with. */
enum Peer {
    ETCD,
    ZOOKEEPER;

    /** Its name on a command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws IllegalStateException that says how to install it, if it is missing */
    void requireInstalled() {
        if (this == ETCD) { // ZooKeeper comes with the build
            EtcdCluster.requireInstalled();
        }
    }

    /** Starts three members in a folder below {@code parent}. */
    Target start(Path parent) {
        return switch (this) {
            case ETCD -> EtcdTarget.start(parent);
            case ZOOKEEPER -> ZooKeeperTarget.start(parent);
        };
    }
}
