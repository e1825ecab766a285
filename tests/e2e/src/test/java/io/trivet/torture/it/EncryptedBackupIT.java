package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/backup.md for encrypted backups, with a folder in place of an object store. */
@Tag("release:backup")
class EncryptedBackupIT {
    private static final Page PAGE = Page.section("docs/backup.md", "Encrypted backups");

    @Test
    void when_aBackupIsEncryptedOnItsWay_then_theKeyReadsIt_andAFailureIsTold(@TempDir Path folder) throws Exception {
        assumeTrue(Tool.installed("age") && Tool.installed("rclone"), "skipped: age or rclone is not installed");
        Path key = folder.resolve("key.txt");
        Tool.run(Clusters.PATIENCE, Map.of(), List.of("age-keygen", "-o", key.toString()))
                .checked();
        String publicKey = Tool.run(Clusters.PATIENCE, Map.of(), List.of("age-keygen", "-y", key.toString()))
                .checked()
                .output()
                .strip();
        Path object = folder.resolve("trivet.age");
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("encrypted", 1))) {
            NodeProcess node = cluster.nodes().get(0);
            node.client().put("secret/of", "the cluster", WriteOptions.PLAIN);
            Map<String, String> variables =
                    Map.of("ENDPOINT", node.http().toString(), "PUBLIC", publicKey, "OBJECT", object.toString());
            PAGE.run(0, variables, Clusters.PATIENCE);
            assertFalse(Files.readString(object, StandardCharsets.ISO_8859_1).contains("the cluster"));
            Path backup = folder.resolve("backup.trivet");
            Page reading = PAGE.replace("key.txt", key.toString()).replace("backup.trivet", backup.toString());
            assertTrue(reading.run(1, variables, Clusters.PATIENCE).contains("verified             every digest"));
            Restarts.terminate(cluster.nodes());
            byte[] whole = Files.readAllBytes(object);
            assertThrows(IllegalStateException.class, () -> PAGE.run(0, variables, Clusters.PATIENCE));
            assertArrayEquals(whole, Files.readAllBytes(object), "the backup before it stays");
            // As without a connection to the object store.
            Map<String, String> unreachable = new HashMap<>(variables);
            unreachable.put("OBJECT", folder.resolve("key.txt/trivet.age").toString());
            assertThrows(IllegalStateException.class, () -> PAGE.run(0, unreachable, Clusters.PATIENCE));
        }
    }
}
