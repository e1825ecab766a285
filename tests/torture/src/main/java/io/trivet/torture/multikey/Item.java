package io.trivet.torture.multikey;

/** A record as a list shows it. */
public record Item(String key, String value, long modRevision) {

    @Override
    public String toString() {
        return "\"" + value + "\" of revision " + modRevision;
    }
}
