package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.workload.Seed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** What docs/takeover.md promises of a second site that is 20 ms away. */
@Tag("release:takeover")
@Isolated("nodes that lack processor time fall behind by more")
class TakeoverLossIT {

    @Test
    void when_aSiteIsLostUnderLoad_then_atMostItsLastSecondIsMissing() {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        String seed = Long.toString(Seed.ofCommit("TakeoverLossIT").value());
        String report =
                Path.of("target", "it", "takeover-loss").toAbsolutePath().toString();
        Tool run = Tool.project(
                Clusters.LONG_PATIENCE, "bin/torture", "takeover", "--loss", "1", "--seed", seed, "--report", report);
        System.out.println(run.output());
        assertEquals(0, run.exitCode(), run::toString);
    }
}
