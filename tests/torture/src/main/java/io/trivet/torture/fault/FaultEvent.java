package io.trivet.torture.fault;

/**
 * A fault that has happened, for the report.
 *
 * @param kind the name of the fault
 * @param target the variant, and the nodes that were hit
 * @param start when it began, by {@link System#nanoTime()}
 * @param end when it was repaired
 * @param note what was observed; begins with {@code skipped:} when there was nothing to break
 */
public record FaultEvent(String kind, String target, long start, long end, String note) {

    /** The kind of the fault that takes processor time from nodes. */
    public static final String STARVATION = "starve";

    /** Whether nodes had hardly any processor time. */
    public boolean starved() {
        return kind.equals(STARVATION) && !skipped();
    }

    /** Whether there was nothing to break. */
    public boolean skipped() {
        return note.startsWith("skipped:");
    }
}
