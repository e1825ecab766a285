package io.trivet.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No figure decides, but each must be there. */
@Tag("release:tools")
class CommandsBenchIT {
    @Test
    void when_commandsAreMeasured_then_eachHasTheCpuTimeOfBothPrograms() {
        String report =
                Path.of("target", "it", "bench", "commands").toAbsolutePath().toString();
        Tool bench = Tool.project(
                Duration.ofMinutes(5),
                "bin/bench",
                "commands",
                "--keys",
                "1500",
                "--rounds",
                "1",
                "--tls",
                "--report",
                report);
        assertEquals(0, bench.exitCode(), bench::toString);
        for (String command : List.of("put", "get", "status", "list", "export")) {
            Pattern line = Pattern.compile(command + ", ms of CPU time +trivet [1-9].* etcdctl [1-9]");
            assertTrue(line.matcher(bench.output()).find(), bench::output);
        }
    }
}
