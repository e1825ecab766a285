package io.trivet.server.log;

import java.io.IOException;

/** The files of a log are not what was written, and no crash explains that. */
public final class DamagedLogException extends IOException {
    DamagedLogException(String message) {
        super(message);
    }
}
