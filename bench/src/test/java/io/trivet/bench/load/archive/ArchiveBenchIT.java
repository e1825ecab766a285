package io.trivet.bench.load.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No figure decides, but each must be there. */
@Tag("release:tools")
class ArchiveBenchIT {
    private static final String LINE =
            "bin/bench archive --keys 300 --clients 4 --interval 1 --settle 0 --rounds 1 --seconds 2 --report";

    @Test
    void when_archivingIsMeasured_then_theExtractsHaveTheClustersRevisionAndKeys() {
        List<String> command = new ArrayList<>(List.of(LINE.split(" ", -1)));
        command.add(Path.of("target", "it", "bench", "archive").toAbsolutePath().toString());
        Tool bench = Tool.run(Duration.ofMinutes(5), Map.of(), command);
        assertEquals(0, bench.exitCode(), bench.output() + bench.messages());
        for (String figure :
                List.of("sets keep [0-9.]*[1-9]", "worst delay [0-9.]*[1-9]", "peak memory [1-9]", "replay of [1-9]")) {
            assertTrue(Pattern.compile(figure).matcher(bench.output()).find(), bench::output);
        }
    }
}
