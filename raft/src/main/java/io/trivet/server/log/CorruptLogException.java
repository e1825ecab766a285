package io.trivet.server.log;

import java.io.IOException;

/** The files of a log are corrupt: they differ from what was written in a way that no crash explains. */
public final class CorruptLogException extends IOException {
    CorruptLogException(String message) {
        super(message);
    }
}
