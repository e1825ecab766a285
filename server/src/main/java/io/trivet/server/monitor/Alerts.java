package io.trivet.server.monitor;

import io.trivet.server.monitor.MetricExpression.Sample;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Evaluates the {@link AlertRules}, and remembers since when each condition has held. Not thread-safe. */
final class Alerts {
    private Map<Subject, Start> active = Map.of();

    private record Subject(String rule, Map<String, String> labels) {}

    private record Start(Instant time, long nanoTime) {}

    /** The current alerts, the most severe first. */
    List<Alert> evaluate(Observation now, FigureHistory history) {
        Map<Subject, Start> stillActive = new HashMap<>();
        List<Alert> alerts = new ArrayList<>();
        for (AlertRule rule : AlertRules.ALL) {
            rule.condition().samples().apply(now, history).forEach(sample -> {
                Subject subject = new Subject(rule.name(), sample.labels());
                Start start = active.getOrDefault(subject, new Start(now.time(), now.nanoTime()));
                stillActive.put(subject, start);
                alerts.add(alert(rule, sample, start, now));
            });
        }
        active = stillActive;
        alerts.sort(Comparator.comparing(Alert::severity).thenComparing(alert -> !alert.isFiring()));
        return alerts;
    }

    private static Alert alert(AlertRule rule, Sample sample, Start start, Observation now) {
        return new Alert(
                rule.name(),
                rule.severity(),
                now.nanoTime() - start.nanoTime() >= rule.forDuration().toNanos(),
                start.time(),
                sample.labels().get(MetricExpression.MEMBER),
                rule.title(),
                rule.section(),
                rule.describe(sample));
    }
}
