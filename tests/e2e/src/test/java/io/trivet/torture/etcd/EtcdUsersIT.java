package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcdctl sets up users and roles as with a real etcd, through all nodes of a cluster. */
@Tag("release:etcd")
class EtcdUsersIT {
    @Test
    void when_usersAreSetUp_then_etcdctlPrintsWhatItPrintsWithEtcd(@TempDir Path folder) throws Exception {
        // Long-lived, as such a JVM takes less time for the hash of a password, which nearly every call needs.
        try (Etcd etcd = Etcd.start(folder);
                LocalCluster cluster =
                        Clusters.start(ClusterSpec.of("etcd-users", 3).steady().longLived())) {
            String expected = run(etcd.address().toString());
            assertEquals(expected, run(ClientAccess.to(cluster).endpoints()));
        }
    }

    private static String run(String endpoints) throws Exception {
        Path script = Path.of(Objects.requireNonNull(EtcdUsersIT.class.getResource("/etcd/users.sh"))
                .toURI());
        return Tool.run(Clusters.LONG_PATIENCE, Map.of("ENDPOINTS", endpoints), List.of("bash", script.toString()))
                .output();
    }
}
