package io.trivet.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The version of this software. */
public final class Version {
    private Version() {}

    /**
     * The release, and the commit if it was built in a git checkout: {@code 0.3.0+1f4e627a0b}, with {@code -dirty} if
     * files were changed since. {@code dev} when the classes were not started from a JAR.
     */
    public static String current() {
        String release = Version.class.getPackage().getImplementationVersion();
        if (release == null) {
            return "dev";
        }
        String commit = commit();
        return commit.isEmpty() ? release : release + "+" + commit;
    }

    /** Reads the commit id, which the build writes; see pom.xml. */
    private static String commit() {
        try (InputStream file = Version.class.getResourceAsStream("commit")) {
            return file == null ? "" : new String(file.readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
