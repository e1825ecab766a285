package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.junit.TrivetCluster;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.InProcess;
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
        try (Etcd etcd = Etcd.start(folder);
                TrivetCluster cluster = InProcess.cluster(3).start()) {
            String expected = run(etcd.address().toString());
            assertEquals(expected, run(String.join(",", cluster.endpoints())));
        }
    }

    private static String run(String endpoints) throws Exception {
        Path script = Path.of(Objects.requireNonNull(EtcdUsersIT.class.getResource("/etcd/users.sh"))
                .toURI());
        return Tool.run(Clusters.LONG_PATIENCE, Map.of("ENDPOINTS", endpoints), List.of("bash", script.toString()))
                .output();
    }
}
