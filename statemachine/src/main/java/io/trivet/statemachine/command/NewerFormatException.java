package io.trivet.statemachine.command;

/** The data was written by a newer release, and cannot be read. Only an upgrade of this node helps. */
public final class NewerFormatException extends StoreException {
    /** @param what what is newer, as the first half of a sentence */
    public NewerFormatException(String what) {
        super(what + ": upgrade this node");
    }

    /** @param what what has the version, as the subject of a sentence */
    public NewerFormatException(String what, long version, int newest) {
        this(what, version, newest, "upgrade this node");
    }

    /** @param remedy the remedy, as the second half of the sentence */
    public NewerFormatException(String what, long version, int newest, String remedy) {
        super(what + " version " + version + ", this build reads up to " + newest + ": " + remedy);
    }
}
