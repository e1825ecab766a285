package io.trivet.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The user that runs a node: the owner of its data directory. Root often creates and checks a node's files for it.
 *
 * @param name as {@code runuser} takes it
 */
public record NodeUser(String name) {
    private static final String ROOT = "root";

    /** An exit code that {@code runuser} does not use itself: it exits with 1 if it does not know the user. */
    private static final int REFUSED = 99;

    private static final String TEST = "test -r \"$1\" || exit " + REFUSED;

    /** Returns the owner of the data directory, if this process runs as root and the owner is another user. */
    public static Optional<NodeUser> other(Path dataDirectory) {
        if (!System.getProperty("user.name").equals(ROOT)) {
            return Optional.empty();
        }
        try {
            String owner =
                    Files.getOwner(dataDirectory.toAbsolutePath().normalize()).getName();
            return owner.equals(ROOT) ? Optional.empty() : Optional.of(new NodeUser(owner));
        } catch (IOException | UnsupportedOperationException e) { // there is no directory yet
            return Optional.empty();
        }
    }

    /**
     * Asks the operating system, which also knows the user's groups. Returns true if that cannot be determined, as for
     * a user without a name.
     */
    boolean canRead(Path file) {
        try {
            Process test = new ProcessBuilder("runuser", "-u", name, "--", "sh", "-c", TEST, "sh", file.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return test.waitFor() != REFUSED;
        } catch (IOException e) { // there is no runuser, as in a small container
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Makes this user the owner of a directory, which may be a symbolic link, and of everything in it. Follows no link within. */
    public void ownAll(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory.toRealPath())) {
            for (Path path : tree.filter(path -> !Files.isSymbolicLink(path)).toList()) {
                own(path);
            }
        }
    }

    /** Makes this user the owner of a file. */
    public void own(Path file) throws IOException {
        Files.setOwner(
                file, file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name));
    }
}
