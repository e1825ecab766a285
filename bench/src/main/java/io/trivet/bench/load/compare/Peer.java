package io.trivet.bench.load.compare;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.etcd.EtcdTarget;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.zookeeper.ZooKeeperTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A system to compare with. */
enum Peer {
    ETCD,
    ZOOKEEPER;

    static List<String> labels() {
        return Stream.of(values()).map(Peer::label).toList();
    }

    static Peer named(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }

    String label() {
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
