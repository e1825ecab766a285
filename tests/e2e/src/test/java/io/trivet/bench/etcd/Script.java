package io.trivet.bench.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Calls to make one after the other, in an empty store.
 *
 * <pre>
 * # What this paragraph is about
 * Put key: "a" value: "1"
 * Txn compare { key: "a" target: VERSION version: 1 }
 *     success { request_delete_range { key: "a" } }
 * </pre>
 *
 * An empty line ends a script. {@code (x#)*3} stands for {@code x0 x1 x2}. {@link Api#answer} has the verbs that are no
 * calls of etcd's.
 *
 * @param name what it is about, for the name of the test
 * @param steps the calls
 */
record Script(String name, List<Step> steps) {

    private static final Pattern REPEATED = Pattern.compile("\\((.*?)\\)\\*(\\d+)");

    /**
     * One call.
     *
     * @param place the file and line, for the report
     * @param verb the call's name
     * @param text the request, with nothing left to expand
     */
    record Step(String place, String verb, String text) {

        static Step of(String place, String line) {
            String[] words = line.split("\\s+", 2);
            return new Step(place, words[0], words.length == 1 ? "" : expanded(words[1]));
        }

        @Override
        public String toString() {
            String call = (verb + " " + text).strip();
            return place + "  " + (call.length() <= 1_000 ? call : call.substring(0, 1_000) + "…");
        }
    }

    /** The scripts of a file. */
    static List<Script> read(Path file) throws IOException {
        List<Script> scripts = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        List<String> comments = new ArrayList<>();
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.add("");
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("#")) {
                comments.add(line.substring(1).strip());
            } else if (!line.isBlank()) {
                int first = i;
                StringBuilder call = new StringBuilder(line);
                while (lines.get(i + 1).startsWith(" ")) {
                    i++;
                    call.append(' ').append(lines.get(i).strip());
                }
                steps.add(Step.of(file.getFileName() + ":" + (first + 1), call.toString()));
            } else if (!steps.isEmpty()) {
                scripts.add(
                        new Script(comments.isEmpty() ? steps.get(0).toString() : comments.get(0), List.copyOf(steps)));
                steps.clear();
                comments.clear();
            }
        }
        return scripts;
    }

    private static String expanded(String text) {
        Matcher repeated = REPEATED.matcher(text);
        return repeated.replaceAll(found ->
                Matcher.quoteReplacement(IntStream.range(0, Integer.parseInt(found.group(2)))
                        .mapToObj(i -> found.group(1).replace("#", Integer.toString(i)))
                        .collect(Collectors.joining(" "))));
    }
}
