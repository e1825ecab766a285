package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A profile of a node that is slow. */
@Tag("release:tools")
class FlightRecorderIT {
    private static final String OF_JRAFT = "node_describe.log";

    /** JRaft would take the recorder's signals for its own, and write a file for each. */
    @Test
    void when_aNodeIsRecorded_then_itWritesNothingButTheRecording(@TempDir Path folder) throws Exception {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        assumeTrue(Files.isExecutable(jcmd), "skipped: this Java has no jcmd");
        Path recording = folder.resolve("node.jfr");
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("recorded", 1))) {
            String pid = Long.toString(cluster.nodes().get(0).pid());
            String file = "filename=" + recording;
            List<String> record = List.of(jcmd.toString(), pid, "JFR.start", "duration=4s", "settings=profile", file);
            Tool.run(Clusters.PATIENCE, Map.of(), record).checked();
            Poll.until("the recording is there", () -> recording.toFile().length() > 0);
        }
        try (Stream<Path> here = Files.list(Path.of(""))) { // where the node was started
            assertEquals(
                    List.of(),
                    here.filter(path -> path.toString().startsWith(OF_JRAFT)).toList());
        }
    }
}
