package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.RecyclableByteBufferList;
import com.alipay.sofa.jraft.util.Utils;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.raft.snapshot.Snapshots;
import io.trivet.testing.JavaProcess;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** JRaft reads its settings once in a process, when a node first uses one of its classes. */
@Tag("gate")
@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class JRaftSettingsTest {
    @Test
    void when_aNodeStartsWithData_then_jraftHasItsSettingsBeforeTheDataIsRead(@TempDir Path folder) throws Exception {
        Path config;
        try (TestNode node = new TestNode(folder)) {
            node.awaitReady();
            config = node.configFile();
        }
        Process process = JavaProcess.of(Starting.class, config.toString()).start();
        try (BufferedReader out = process.inputReader()) {
            List<String> lines = out.lines().toList();
            assertEquals(0, process.waitFor(), lines::toString);
            assertTrue(lines.contains("buffer " + Snapshots.PART_BYTES), lines::toString);
            assertTrue(lines.contains("pooled false false"), lines::toString);
        }
    }

    /** Starts a node, and prints the size of the buffer into which JRaft reads snapshots. */
    static final class Starting {
        private Starting() {}

        public static void main(String[] arguments) throws Exception {
            Node.start(ConfigLoader.load(Path.of(arguments[0]), List.of()), Host.DEFAULT)
                    .awaitStart()
                    .close();
            System.out.println("buffer " + Utils.RAFT_DATA_BUF_SIZE);
            System.out.println(
                    "pooled " + ByteBufferCollector.allocateByRecyclers(1).recycle() + " "
                            + RecyclableByteBufferList.newInstance().recycle());
            System.exit(0);
        }
    }
}
