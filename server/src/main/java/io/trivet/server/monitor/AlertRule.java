package io.trivet.server.monitor;

import io.trivet.server.monitor.MetricExpression.Sample;
import io.trivet.server.text.Durations;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A rule of {@code conf/alerts.yaml}.
 *
 * @param condition gives a sample for each alert
 * @param forDuration how long the condition must hold before the alert fires
 * @param title the heading of the section in {@code docs/troubleshooting.md} that says what to do
 * @param summary a Prometheus template, limited to the placeholders that {@link #describe} supports
 */
record AlertRule(
        String name,
        Alert.Severity severity,
        MetricExpression condition,
        Duration forDuration,
        String title,
        String summary) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{ (.+?) }}");

    /** The anchor of the section, as GitHub makes it. */
    String section() {
        return title.toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    /** The summary for one sample. */
    String describe(Sample sample) {
        return PLACEHOLDER.matcher(summary).replaceAll(found -> Matcher.quoteReplacement(fill(found.group(1), sample)));
    }

    private static String fill(String placeholder, Sample sample) {
        return switch (placeholder) {
            case "$labels.instance", "$labels.member" -> label(sample, MetricExpression.MEMBER);
            case "$labels.listener" -> label(sample, "listener");
            case "$labels.damage" -> label(sample, "damage");
            case "$value | humanize1024" -> String.format(Locale.ROOT, "%.0f Mi", sample.value() / (1 << 20));
            case "$value | humanizeDuration" -> Durations.format(Duration.ofMinutes((long) sample.value() / 60));
            default -> throw new IllegalArgumentException("unknown placeholder " + placeholder);
        };
    }

    private static String label(Sample sample, String name) {
        return Objects.requireNonNull(sample.labels().get(name), name);
    }
}
