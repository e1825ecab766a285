package io.trivet.aging;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The result of a census. It is kept as one text, or the next census would count its objects. */
record Figures(String text, long addedBytes) {
    /** Collects figures. Those with one name are added up. */
    static final class Builder {
        private final Map<Name, Long> values = new LinkedHashMap<>();

        void add(Resource resource, String of, long value) {
            values.merge(new Name(resource, of), value, Long::sum);
        }

        Figures build(long addedBytes) {
            StringBuilder text = new StringBuilder();
            values.forEach((name, value) -> text.append(name.resource() + "\t" + name.of() + "\t" + value + "\n"));
            return new Figures(text.toString(), addedBytes);
        }
    }

    private record Name(Resource resource, String of) {
        String change(long before, long after) {
            return resource.label + ", " + of + ": " + before + " to " + after;
        }
    }

    private Map<Name, Long> values() {
        Builder parsed = new Builder();
        text.lines()
                .map(line -> line.split("\t", -1))
                .forEach(fields -> parsed.add(Resource.valueOf(fields[0]), fields[1], Long.parseLong(fields[2])));
        return parsed.values;
    }

    /** Takes the lower value of each figure. */
    Figures lowest(Figures other) {
        Map<Name, Long> others = other.values();
        Builder lowest = new Builder();
        values().forEach((name, value) ->
                lowest.add(name.resource(), name.of(), Math.min(value, others.getOrDefault(name, 0L))));
        return lowest.build(addedBytes);
    }

    /** Describes each figure that has grown by more than its resource allows. */
    List<String> grownSince(Figures earlier) {
        Map<Name, Long> before = earlier.values();
        List<String> grown = new ArrayList<>();
        values().forEach((name, value) -> {
            long was = before.getOrDefault(name, 0L);
            if (value
                    > Bounded.limit(name.resource(), name.of())
                            .orElse(name.resource().limit(was, addedBytes - earlier.addedBytes))) {
                grown.add(name.change(was, value));
            }
        });
        return grown;
    }

    /** Describes each CPU time, and the total of each other resource. */
    List<String> summarySince(Figures earlier) {
        Map<Name, Long> before = earlier.totals();
        return totals().entrySet().stream()
                .map(total -> total.getKey().change(before.get(total.getKey()), total.getValue()))
                .toList();
    }

    private Map<Name, Long> totals() {
        Builder totals = new Builder();
        values().forEach((name, value) ->
                totals.add(name.resource(), name.resource() == Resource.CPU ? name.of() : "in all", value));
        return totals.values;
    }
}
