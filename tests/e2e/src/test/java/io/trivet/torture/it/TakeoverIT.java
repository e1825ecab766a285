package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.takeover.Sites;
import io.trivet.torture.takeover.TakeoverRun;
import io.trivet.torture.workload.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The majority is lost, and the commands of the manual let the nodes that are left take over. */
class TakeoverIT {

    private static final Path PARENT = Path.of("target", "it");
    private static final String TOKEN = "TRIVET_TOKEN_FILE";

    /**
     * A short run of {@code bin/torture takeover}. A busy machine may lose more than a second, but nothing that the second site had
     * before the cut. {@link TakeoverLossIT} checks the second.
     */
    @Test
    @Tag("release:takeover")
    void when_aSiteIsCutOffAndKilled_then_theOtherLacksOnlyTheLastWrites(@TempDir Path folder) throws IOException {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        Page disaster = Page.section("docs/takeover.md", "Take over");
        assertEquals(1, disaster.blocks().size(), "blocks of commands in the section");
        String name = "takeover-two-sites";
        long seed = Seed.announce("TakeoverIT").value();
        try (Sites sites =
                Sites.two(PARENT, nodes -> ClusterSpec.of(name, nodes).withTokens())) {
            TakeoverRun run =
                    new TakeoverRun(sites, Duration.ofSeconds(1), seed, 0, Clusters.PATIENCE, PARENT.resolve(name));
            run.loseAndTakeOver(node ->
                    disaster.run(0, Map.of("LOST", sites.lostIds(), "ENDPOINT", node.http(), TOKEN, tokenFile(node))));
            Verdict.assertNone("only the last writes are lost", run.check());
            Steps.assertSound(sites.survivors());

            NodeProcess node = sites.survivors().get(0);
            ClusterView view = Poll.untilPresent(node + " answers", Clusters.PATIENCE, node.client()::cluster);
            Path missing = folder.resolve("missing.ndjson");
            Path data = sites.lost().get(0).dataDir();
            long revision = view.takeover().revision();
            Map<String, ?> variables =
                    Map.of("DATA", data, "REVISION", revision, "ENDPOINT", node.http(), TOKEN, tokenFile(node));
            Page.section("docs/takeover.md", "What only the old site has")
                    .replace("missing.ndjson", missing.toString())
                    .replace(
                            "old-site.trivet", folder.resolve("old-site.trivet").toString())
                    .run(0, variables);
            assertTrue(Files.readString(missing).contains('"' + TakeoverRun.ONLY_OLD + '"'));
            assertEquals(404, node.client().get(TakeoverRun.ONLY_OLD).status());
        }
    }

    private static String tokenFile(NodeProcess node) {
        return node.endpoint().get(node.endpoint().indexOf("--token-file") + 1);
    }
}
