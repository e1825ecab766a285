package io.trivet.server.cli.takeover;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Lists of members, as people type and read them. */
final class MemberLists {
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private MemberLists() {}

    /** Splits a text at commas and whitespace. */
    static List<String> parse(String text) {
        return SEPARATOR.splitAsStream(text).filter(name -> !name.isEmpty()).toList();
    }

    static String show(List<String> names) {
        return String.join(", ", names);
    }

    static boolean areSame(List<String> some, List<String> others) {
        return Set.copyOf(some).equals(Set.copyOf(others));
    }
}
