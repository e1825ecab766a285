package io.trivet.bench.load.commands;

import io.trivet.torture.cluster.Tool;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One run of a command that has succeeded.
 *
 * @param values how often it has printed {@link #VALUE}, as text or in base64
 * @param cpuMillis the user and system time of all its processes
 */
record Run(long values, double cpuMillis, double wallMillis) {
    static final String VALUE = "0123456789".repeat(10);

    private static final Pattern PRINTED = Pattern.compile(
            VALUE + "|" + Pattern.quote(Base64.getEncoder().encodeToString(VALUE.getBytes(StandardCharsets.UTF_8))));
    private static final Duration LIMIT = Duration.ofHours(1);

    /** @throws IllegalStateException when the command fails */
    static Run of(List<String> command, Map<String, String> environment) {
        // The shell counts in milliseconds, and /proc only in ticks of ten.
        List<String> timed =
                new ArrayList<>(List.of("bash", "-c", "LC_NUMERIC=C TIMEFORMAT='%3U %3S %3R'; time \"$@\"", "bash"));
        timed.addAll(command);
        Tool tool = Tool.run(LIMIT, environment, timed).checked();
        double[] seconds = Stream.of(tool.messages().lines().toList().getLast().split(" ", 0))
                .mapToDouble(Double::parseDouble)
                .toArray();
        return new Run(
                PRINTED.matcher(tool.output()).results().count(), 1e3 * (seconds[0] + seconds[1]), 1e3 * seconds[2]);
    }
}
