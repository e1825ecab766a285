package io.trivet.bench.load.measure;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import java.util.List;

/** Counts the bytes that a server has allocated on its managed heap. Native memory, such as RocksDB's, is not included. */
public interface Allocations extends AutoCloseable {
    /** The bytes since the process started. Reading them allocates some too. */
    long bytes();

    /** Opens a counter for each member of a cluster that was started on this machine. */
    static List<Allocations> of(GrpcTarget cluster) {
        return cluster instanceof EtcdCluster
                ? cluster.endpoints().stream()
                        .<Allocations>map(GoAllocations::new)
                        .toList()
                : cluster.processes().values().stream()
                        .<Allocations>map(JvmAllocations::new)
                        .toList();
    }

    @Override
    void close();
}
