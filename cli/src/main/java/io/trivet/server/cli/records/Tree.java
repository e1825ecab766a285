package io.trivet.server.cli.records;

import io.trivet.server.text.Text;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Shows sorted keys as a tree of folders. It remembers only the last key, however many there are. */
final class Tree {
    private static final String INDENT = "  ";

    private String[] last = {};

    /**
     * The lines for a key: the folders in which it is the first key, and then its own name with a suffix. Their total
     * size grows with the square of its depth.
     */
    Stream<String> lines(String key, String suffix) {
        String[] names = key.split("/", -1);
        int depth = 0;
        while (depth < Math.min(names.length, last.length) - 1 && names[depth].equals(last[depth])) {
            depth++;
        }
        last = names;
        return IntStream.range(depth, names.length)
                .mapToObj(at -> INDENT.repeat(at) + Text.line(names[at]) + (at < names.length - 1 ? "/" : suffix));
    }
}
