package io.trivet.server.cli.records;

import io.trivet.server.text.Text;
import java.util.ArrayList;
import java.util.List;

/** Shows sorted keys as folders. It remembers the last key alone, however many there are. */
final class Tree {
    private static final String INDENT = "  ";

    private String[] last = {};

    /** The lines for a key: the folders that begin with it, and its own name. */
    List<String> lines(String key) {
        String[] names = key.split("/", -1);
        int depth = 0;
        while (depth < Math.min(names.length, last.length) - 1 && names[depth].equals(last[depth])) {
            depth++;
        }
        List<String> lines = new ArrayList<>();
        for (; depth < names.length - 1; depth++) {
            lines.add(INDENT.repeat(depth) + Text.line(names[depth]) + "/");
        }
        lines.add(INDENT.repeat(depth) + Text.line(names[depth]));
        last = names;
        return lines;
    }
}
