package io.trivet.bench.load.pair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("gate")
class ResultsTest {
    private static final int ROUNDS = 8;
    private static final int LINES = 36;

    private final Random random = new Random(1);

    /** The logarithms of the ratios have the mean 0.2 and the deviation 0.1. Student's t for 2 degrees of freedom is 4.303. */
    @Test
    void when_roundsDiffer_then_theErrorIsThatOfAPairedTTest() {
        Difference difference = Difference.of(
                new double[] {Math.exp(0.1), 10 * Math.exp(0.2), 100 * Math.exp(0.3)}, new double[] {1, 10, 100});
        assertEquals(10, difference.theirs(), 1e-9);
        assertEquals(Math.exp(0.2) - 1, difference.change(), 1e-9);
        assertEquals(Math.exp(0.2 + 4.303 * 0.1 / Math.sqrt(3)) - Math.exp(0.2), difference.error(), 1e-3);
        assertEquals(Math.exp(0.2 - 4.303 * 0.1 / Math.sqrt(3)) - 1, difference.minChange(), 1e-3);
    }

    @Test
    void when_buildsAreEqual_then_fewRunsFindADifference_despiteTheirManyFigures() {
        long falseAlarms = IntStream.range(0, 40)
                .filter(run -> !report(1, 0.2).contains("No significant difference"))
                .count();
        assertTrue(falseAlarms <= 4, falseAlarms + " of 40");
    }

    @ParameterizedTest
    @CsvSource({"1.05, WORSE", "0.95, BETTER"})
    void when_oneFigureDiffers_then_itAloneIsFound_howeverTheMachinesSpeedChanges(double factor, String finding) {
        List<String> findings = report(factor, 0.005)
                .lines()
                .filter(line -> line.matches("[A-Z]{2,} .*|No .*"))
                .toList();
        assertLinesMatch(List.of(finding + " +set, http, 1 client: CPU time .*"), findings);
    }

    @Test
    void when_aCertainChangeIsTiny_then_itIsNoFinding() {
        assertTrue(report(1.02, 0).contains("No significant difference."));
    }

    @Test
    void when_errorsAreLarge_then_theReportSaysThatTheyCouldHideALoss() {
        String none = "10 %: 0 in CPU time, 0 in allocated, 0 in median, 0 in p99.";
        assertTrue(report(1, 0.01).contains(none));
        assertFalse(report(1, 0.2).contains(none));
    }

    @Test
    void when_aLargeLossIsUncertain_then_itIsStillNamed() {
        String report = report(1.5, 0.3);
        assertTrue(report.contains("UNCLEAR set, http, 1 client: CPU time"), report);
    }

    @Test
    void when_thereIsOneRound_then_theBuildsStandSideBySide_andASecondAddsErrorsOfWhatWasMeasured() {
        Results results = new Results(List.of("ours", "theirs"));
        Line line = new Line(Workload.SET, Line.Api.GRPC, Line.Role.LEADER, new Traffic.ClosedLoop(1, 1), 100);
        Map<Figure, Double> ours = figures(1, 0);
        Map<Figure, Double> theirs = figures(2, 0);
        List.of(ours, theirs).forEach(figures -> figures.remove(Figure.ALLOCATED_KB));
        ours.putAll(Map.of(Figure.MEDIAN_MILLIS, 3.0, Figure.P99_MILLIS, 4.0));

        results.add(line, List.of(ours, theirs));
        assertTrue(
                results.text().replaceAll(" +", " ").endsWith("set, grpc, leader, 1 client 3.00 4.00 1 2.00 2.00 2\n"),
                results::text);

        results.add(line, List.of(ours, theirs));
        assertTrue(results.text().contains("WORSE   set, grpc, leader, 1 client: median +50.0 %"), results::text);
        assertFalse(results.text().contains("allocated"), results::text);
    }

    /** The first line's CPU time is so many times the other build's. */
    private String report(double factor, double noise) {
        Results results = new Results(List.of("ours", "theirs"));
        for (int round = 0; round < ROUNDS; round++) {
            for (int clients = 1; clients <= LINES; clients++) {
                double machine = 1 + random.nextDouble();
                Map<Figure, Double> ours = figures(machine, noise);
                ours.merge(Figure.CPU_MICROS, clients == 1 ? factor : 1, (a, b) -> a * b);
                results.add(
                        new Line(Workload.SET, Line.Api.HTTP, Line.Role.ALL, new Traffic.ClosedLoop(clients, 1), 100),
                        List.of(ours, figures(machine, noise)));
            }
        }
        return results.text();
    }

    private Map<Figure, Double> figures(double machine, double noise) {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        for (Figure figure : EnumSet.complementOf(EnumSet.of(Figure.EVENT_LAG_MILLIS))) {
            figures.put(figure, machine * Math.exp(noise * random.nextGaussian()));
        }
        return figures;
    }
}
