package io.trivet.server.config;

/**
 * Names the program and its documents in messages, so that they work from any directory of this machine. The launcher sets both
 * properties. A response to a client says {@code trivet} instead, as the client has an installation of its own.
 */
public final class Installation {
    /** The property with the directory of a checkout, an unpacked archive or the package. */
    public static final String HOME = "trivet.home";

    /** The property with what a shell needs to run the program: its name if it is on the PATH, or else its path. */
    public static final String COMMAND = "trivet.command";

    private Installation() {}

    /** A command line for a shell, with these arguments. */
    public static String command(String arguments) {
        return System.getProperty(COMMAND, "trivet") + " " + arguments;
    }

    /** The absolute path of a file that is listed in {@code dist/files}. */
    public static String file(String path) {
        return System.getProperty(HOME, "/usr/lib/trivet") + "/" + path;
    }
}
