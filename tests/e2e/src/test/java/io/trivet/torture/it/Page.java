package io.trivet.torture.it;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The commands that a section of the documentation tells an operator to type. */
public record Page(List<String> blocks) {

    private static final String BEGIN = "```sh";
    private static final String END = "```";

    /** How a line calls the installed package; tests have the checkout, and only one user. */
    private static final String INSTALLED = "(?m)^(sudo (-u trivet )?)?trivet ";

    /** The {@code sh} blocks below a heading, up to the next heading of the same level. */
    public static Page section(String file, String heading) {
        List<String> blocks = new ArrayList<>();
        boolean inside = false;
        StringBuilder block = null;
        for (String line : lines(file)) {
            if (block == null && line.startsWith("## ")) {
                inside = line.equals("## " + heading);
            } else if (inside && line.strip().equals(BEGIN)) {
                block = new StringBuilder();
            } else if (block != null && line.strip().equals(END)) {
                blocks.add(block.toString());
                block = null;
            } else if (block != null) {
                block.append(line.strip()).append('\n');
            }
        }
        return new Page(List.copyOf(blocks));
    }

    /** The first block in a language, such as the configuration of a program. */
    public static String block(String file, String language) {
        String page = String.join("\n", lines(file));
        int begin = page.indexOf("```" + language + "\n") + language.length() + 4;
        return page.substring(begin, page.indexOf("\n" + END, begin) + 1);
    }

    /** The same commands as one block, for those that need what earlier ones have left in the shell. */
    public Page asScript() {
        return new Page(List.of(String.join("", blocks)));
    }

    /** The same commands with another text in place of one, such as an address. */
    public Page replace(String text, String by) {
        return new Page(blocks.stream().map(block -> block.replace(text, by)).toList());
    }

    /** Runs a block, from 0, with the variables that the page tells to set. Returns what it prints. */
    public String run(int number, Map<String, ?> variables) {
        Map<String, String> environment = new HashMap<>();
        variables.forEach((name, value) -> environment.put(name, value.toString()));
        String block = blocks.get(number).replaceAll(INSTALLED, "bin/trivet ");
        System.out.println("  $ " + block.strip().replace("\n", "\n  $ "));
        Tool tool = Tool.run(Clusters.PATIENCE, environment, List.of("bash", "-euo", "pipefail", "-c", block));
        String output = tool.checked().output().strip();
        System.out.println(output.indent(4).stripTrailing());
        return output;
    }

    private static List<String> lines(String file) {
        return Unchecked.get(
                () -> Files.readAllLines(ProjectRoot.find().directory().resolve(file)));
    }
}
