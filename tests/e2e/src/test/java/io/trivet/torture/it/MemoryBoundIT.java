package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProcessFigures;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long keys are written, listed, deleted and compacted: a node stays below the memory that docs/disk-and-memory.md gives. */
@Tag("release:limits")
class MemoryBoundIT {
    private static final long DEFAULT_MIB = 886;
    private static final int LONG_KEY_BYTES = 1 << 10;
    private static final long INDEXES_MIB = 400;
    private static final int BYTES_PER_BYTE_OF_ONE_WRITE = 10;

    /** A larger deletion is written in steps. */
    private static final int MEGABYTES_OF_ONE_WRITE = 64;

    private static final int TRANSACTION_BYTES = 1_000_000;
    private static final String ALL_KEYS = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Where the keys differ. The rest of each is one letter, and so compresses well. */
    enum Differing {
        EVERYWHERE,
        AT_THE_START,
        AT_THE_END
    }

    @ParameterizedTest
    @CsvSource({
        "32000, AT_THE_END, 140",
        "32000, AT_THE_START, 140",
        "32000, EVERYWHERE, 140",
        "1000, AT_THE_END, 140",
        "1000, EVERYWHERE, 140",
        "1000, EVERYWHERE, 60"
    })
    void when_longKeysComeAndGo_then_residentMemoryStaysWithinTheFormula(
            int keyBytes, Differing differing, int megabytes) throws Exception {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.asShipped("memory-bound", 1))) {
            NodeProcess node = cluster.awaitLeader(Clusters.PATIENCE);
            int keys = TRANSACTION_BYTES / keyBytes;
            for (int i = 0; i < megabytes; i++) {
                String puts = IntStream.range(i * keys, (i + 1) * keys)
                        .mapToObj(number -> "{\"request_put\":{\"key\":\"" + key(number, keyBytes, differing) + "\"}}")
                        .collect(Collectors.joining(","));
                post(node, "txn", "{\"success\":[" + puts + "]}");
            }
            post(node, "range", ALL_KEYS);
            post(node, "deleterange", ALL_KEYS);
            post(node, "compaction", "{\"revision\":" + Restarts.revision(cluster) + "}");

            long peak = ProcessFigures.of(node.pid()).peakKib() >> 10;
            long bound = DEFAULT_MIB
                    + (keyBytes > LONG_KEY_BYTES ? INDEXES_MIB : 0)
                    + (megabytes > MEGABYTES_OF_ONE_WRITE ? 0 : BYTES_PER_BYTE_OF_ONE_WRITE * megabytes);
            String figures = megabytes + " MB of keys of " + keyBytes + " bytes that differ " + differing + " took "
                    + peak + " MiB, the bound is " + bound;
            System.out.println(figures);
            assertTrue(peak <= bound, figures);
        }
    }

    private static String key(int number, int bytes, Differing differing) {
        byte[] key = new byte[bytes];
        Arrays.fill(key, (byte) 'k');
        switch (differing) {
            case EVERYWHERE -> new Random(number).nextBytes(key);
            case AT_THE_START -> ByteBuffer.wrap(key).putInt(0, number);
            case AT_THE_END -> ByteBuffer.wrap(key).putInt(bytes - Integer.BYTES, number);
        }
        return Base64.getEncoder().encodeToString(key);
    }

    private void post(NodeProcess node, String call, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(node.http().resolve("/v3/kv/" + call))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json))
                .build();
        assertEquals(200, http.send(request, BodyHandlers.discarding()).statusCode(), call);
    }
}
