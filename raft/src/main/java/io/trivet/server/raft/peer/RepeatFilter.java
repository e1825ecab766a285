package io.trivet.server.raft.peer;

import java.util.HashSet;
import java.util.Set;

/**
 * Suppresses repeated log lines. A member that does not respond may alternate between several reasons: each is logged
 * once. Used by one thread.
 */
public final class RepeatFilter {
    private final Set<String> logged = new HashSet<>();
    private String subject = "";

    /** Whether to log a line of the form {@code subject: reason}: it is new, or the line before had another subject. */
    public boolean isNew(String line) {
        int colon = line.indexOf(": ");
        String before = subject;
        subject = colon < 0 ? line : line.substring(0, colon);
        return logged.add(line) || !subject.equals(before);
    }
}
