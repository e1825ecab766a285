package io.trivet.bench.load.driver;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.Target;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --with etcd}, for the commands that have no other peer. */
public final class WithEtcd {

    @Option(names = "--with", paramLabel = "etcd", description = "measures three members of etcd too")
    private @Nullable String peer;

    /** Starts Trivet, and then etcd if the option is given. */
    public <T extends Target> List<Contender<T>> start(Driver driver, Supplier<T> trivet, Supplier<T> etcd) {
        if (peer == null) {
            return List.of(driver.start("trivet", trivet));
        }
        EtcdCluster.requireInstalled();
        return List.of(driver.start("trivet", trivet), driver.start("etcd", etcd));
    }

    /** Returns the names of the systems. */
    @Override
    public String toString() {
        return peer == null ? "trivet" : "trivet, etcd";
    }
}
