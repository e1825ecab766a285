package io.trivet.bench.load.report;

import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.measure.Spread;
import io.trivet.torture.report.Plot;
import io.trivet.torture.report.Svg;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Draws a comparison: for each system and interface, a bar for the median and a line for the range over the rounds. */
final class Bars {

    private static final int LANE = 18;
    private static final double ROOM_FOR_TEXT = 1.2;

    private Bars() {}

    static String draw(Map<?, Rounds<Figures>> results) {
        StringBuilder drawings = new StringBuilder();
        results.forEach((contest, rounds) -> {
            drawings.append(group(contest + ": responses a second", "%,.0f", rounds, Figures::throughput));
            drawings.append(group(contest + ": p99, milliseconds", "%,.2f", rounds, Figures::p99));
        });
        return drawings.toString();
    }

    private static Svg group(String title, String number, Rounds<Figures> rounds, ToDoubleFunction<Figures> figure) {
        double max = rounds.systems().stream()
                .mapToDouble(name -> rounds.spread(name, figure).max())
                .max()
                .orElse(0);
        double length = max > 0 ? max * ROOM_FOR_TEXT : 1;
        Svg svg = new Svg(length);
        Plot.title(svg, title);
        for (String name : rounds.systems()) {
            Spread spread = rounds.spread(name, figure);
            int lane = svg.room(LANE);
            String text = spread.toString(number);
            svg.label(lane + 13, name);
            svg.bar(0, spread.median(), lane + 2, LANE - 4, "median", text);
            svg.bar(spread.min(), spread.max(), lane + LANE / 2 - 1, 2, "spread", text);
            svg.text(spread.max() + length / 100, lane + 13, text, "inside");
        }
        return svg;
    }
}
