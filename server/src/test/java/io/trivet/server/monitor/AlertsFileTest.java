package io.trivet.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@code conf/alerts.yaml} says what {@link AlertRules} says. {@code -Dtrivet.rewrite=true} writes it anew. */
class AlertsFileTest {
    private static final Path FILE = Path.of("..", "conf", "alerts.yaml");
    private static final String HEAD = """
            # Alerts for Prometheus, which loads them with: rule_files: [alerts.yaml]
            # The names of jobs and their labels are yours. A cluster is the nodes with the same job, namespace (if any) and cluster_id.
            # Nodes have the same rules built in, for their web page; a change of this file does not change those.
            groups:
              - name: trivet
                rules:
            """;

    @Test
    void when_rulesChange_then_theFileIsWrittenAnew() throws Exception {
        String expected =
                HEAD + AlertRules.ALL.stream().map(AlertsFileTest::yaml).collect(Collectors.joining());
        if (Boolean.getBoolean("trivet.rewrite")) {
            Files.writeString(FILE, expected);
        }
        assertEquals(expected, Files.readString(FILE), "run with -Dtrivet.rewrite=true and review the diff");
    }

    private static String yaml(AlertRule rule) {
        String patience = rule.forDuration().isZero() ? "" : "  for: " + Measure.promql(rule.forDuration()) + "\n";
        return ("- alert: " + rule.name() + "\n"
                        + "  expr: " + rule.condition().promql() + "\n"
                        + patience
                        + "  labels: {severity: " + rule.severity().name().toLowerCase(Locale.ROOT) + "}\n"
                        + "  annotations:\n"
                        + "    summary: \"" + rule.summary() + "\"\n"
                        + "    runbook: docs/" + runbook(rule) + "#" + rule.section())
                .indent(6);
    }

    /** The page of the manual that has the rule's heading, and all the steps. */
    private static String runbook(AlertRule rule) {
        return rule.name().equals("TrivetArchiveBehind") ? "archive.md" : "troubleshooting.md";
    }

    @Test
    void when_anAlertNamesASection_then_theManualHasIt() throws Exception {
        List<String> lines = Files.readAllLines(Path.of("..", "docs", "troubleshooting.md"));
        for (AlertRule rule : AlertRules.ALL) {
            assertTrue(lines.contains("## " + rule.title()), rule::title);
            assertTrue(
                    Files.readAllLines(Path.of("..", "docs", runbook(rule))).contains("## " + rule.title()),
                    rule::name);
            assertTrue(rule.section().matches("[a-z0-9-]+"), rule::section);
        }
    }
}
