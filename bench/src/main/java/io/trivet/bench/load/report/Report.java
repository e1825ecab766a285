package io.trivet.bench.load.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.torture.report.HtmlPage;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a measurement, for {@code result.json} and {@code report.html}.
 *
 * @param headline the page's heading
 * @param json the fields of {@code result.json}
 * @param drawing SVG
 */
public record Report(String headline, Map<String, Object> json, String drawing, String text) {

    /** The name of the file with the figures. */
    public static final String RESULT = "result.json";

    /**
     * Builds the report of a comparison, with every figure of every round.
     *
     * @param contests the rounds of each contest, whose {@code toString} is its name
     * @param more further fields of {@code result.json}
     */
    public static Report ofComparison(Map<?, Rounds<Figures>> contests, Map<String, Object> more, String text) {
        Map<String, Object> json = new LinkedHashMap<>();
        contests.forEach((contest, rounds) -> json.put(contest.toString(), rounds));
        json.putAll(more);
        return new Report("Every response was right", json, Bars.draw(contests), text);
    }

    /**
     * Writes both files, and prints where the page is.
     *
     * @param what was measured, in one line
     */
    public void write(Path directory, String what, List<String> violations, PrintStream out) throws IOException {

        Map<String, Object> fields = new LinkedHashMap<>(json);
        fields.put("violations", violations);
        writeJson(directory, fields);
        boolean good = violations.isEmpty();
        String heading = good ? headline : "WRONG RESPONSES";
        Path page = directory.resolve("report.html");
        new HtmlPage("bench: " + what, good, heading, what, drawing, text + String.join("\n", violations)).write(page);
        out.println("report: " + page);
    }

    /** Writes {@code result.json} alone. */
    public static void writeJson(Path directory, Map<String, Object> fields) throws IOException {
        new ObjectMapper()
                .writerWithDefaultPrettyPrinter()
                .writeValue(directory.resolve(RESULT).toFile(), fields);
    }
}
