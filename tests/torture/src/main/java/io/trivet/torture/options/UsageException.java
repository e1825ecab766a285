package io.trivet.torture.options;

/** The command line is wrong; the message says why in one sentence. */
public final class UsageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
