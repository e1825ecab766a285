package io.trivet.bench.etcd;

import io.trivet.bench.etcd.Script.Step;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Does the steps of scripts with etcd and with another system, and compares the answers field by field. */
record Comparison(Api etcd, Api other, List<KnownDifference> known) {

    private static final String MISSING = "nothing";

    /** The differences that are not known, a line for each field; empty if there are none. */
    String run(Script script) {
        etcd.begin();
        other.begin();
        StringBuilder differences = new StringBuilder();
        for (Step step : script.steps()) {
            differences.append(difference(script, step, etcd.answer(step), other.answer(step)));
        }
        Step end = new Step("the end", "", "");
        differences.append(difference(script, end, etcd.surplus(), other.surplus()));
        List<String> revisions = Stream.concat(etcd.revisions().stream(), other.revisions().stream())
                .toList();
        if (Set.copyOf(revisions).size() > 1) {
            differences.append("the nodes end at revisions ").append(revisions);
        }
        return differences.toString();
    }

    private String difference(Script script, Step step, Map<String, String> expected, Map<String, String> actual) {
        Set<String> names = new LinkedHashSet<>(expected.keySet());
        names.addAll(actual.keySet());
        StringBuilder differences = new StringBuilder();
        for (String name : names) {
            String etcds = expected.getOrDefault(name, MISSING);
            String others = actual.getOrDefault(name, MISSING);
            if (!etcds.equals(others)
                    && known.stream().noneMatch(one -> one.covers(script.name(), step, name, etcds, others))) {
                differences.append("    %s: etcd %s, other %s%n".formatted(name, etcds, others));
            }
        }
        return differences.isEmpty() ? "" : step + "\n" + differences;
    }

    /** The same script without the steps that a difference does not need. */
    Script shortened(Script script) {
        List<Step> steps = new ArrayList<>(script.steps());
        for (int size = steps.size() / 2; size > 0; size /= 2) {
            for (int from = 0; from + size <= steps.size(); ) {
                List<Step> fewer = new ArrayList<>(steps);
                fewer.subList(from, from + size).clear();
                if (run(new Script(script.name(), fewer)).isEmpty()) {
                    from += size;
                } else {
                    steps = fewer;
                }
            }
        }
        return new Script(script.name(), steps);
    }

    /** The text of a script, to add to the others. */
    static String text(Script script) {
        return script.steps().stream()
                .map(step -> step.verb() + " " + step.text())
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
