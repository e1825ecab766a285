package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code conf/alerts.yaml}, as Prometheus reads it. */
@Tag("release:api")
class AlertsIT {
    private static final Path TESTS = Path.of("tests/e2e/src/test/resources/alerts-test.yaml");

    /** promtool needs half a minute of CPU time in one thread, and competes with the clusters of other tests. */
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Test
    void when_metricsTellOfTrouble_then_theAlertsFire_andNotBefore() {
        assumeTrue(Tool.installed("promtool"), "skipped: promtool is not installed");
        Tool.run(LIMIT, Map.of(), List.of("promtool", "test", "rules", TESTS.toString()))
                .checked();
    }

    @Test
    void when_anAlertIsAdded_then_itIsTestedAndDocumented() throws IOException {
        Set<String> alerts = found("alert: (\\w+)", "conf/alerts.yaml");
        assertFalse(alerts.isEmpty());
        assertEquals(alerts, found("alertname: (\\w+)", TESTS.toString()));
        assertEquals(alerts, found("^\\| `(Trivet\\w+)`", "docs/metrics.md"));
    }

    private static Set<String> found(String pattern, String file) throws IOException {
        String text = Files.readString(ProjectRoot.find().directory().resolve(file));
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
