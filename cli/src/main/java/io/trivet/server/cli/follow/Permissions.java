package io.trivet.server.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may read the files and directories of a mirror.
 *
 * @param mode that of all files; null if a file keeps its mode, and all that is new stays private
 */
record Permissions(@Nullable Integer mode) {
    private static final int ACCESS = 0777;
    private static final int OWNER = 0700;
    private static final int OTHER_READERS = 0044;
    private static final int SETGID = 02000;

    /** Whether a file may stay as it is. */
    boolean fit(Path file) throws IOException {
        return mode == null || mode == (get(file, "mode") & ACCESS);
    }

    /** Gives a new file the owner, group and mode of the file that it will replace. */
    void inherit(Path file, Path former) throws IOException {
        copy("uid", former, file);
        copy("gid", former, file);
        setAccess(file, mode == null ? get(former, "mode") & ACCESS : mode);
    }

    /** Prepares a file that will move into or below a directory. It gets the group that it would have got there. */
    void initialize(Path file, Path directory) throws IOException {
        if ((get(directory, "mode") & SETGID) != 0) {
            copy("gid", directory, file);
        }
        if (mode != null) {
            setAccess(file, mode);
        }
    }

    /** Lets those list and enter a directory who may read the files. */
    void open(Path directory) throws IOException {
        if (mode != null) {
            int readers = mode & OTHER_READERS;
            setAccess(directory, OWNER | readers | (readers >> 2));
        }
    }

    private static void setAccess(Path path, int access) throws IOException {
        set(path, "mode", (get(path, "mode") & ~ACCESS) | access);
    }

    private static void copy(String id, Path from, Path to) throws IOException {
        try {
            set(to, id, get(from, id));
        } catch (FileSystemException e) {
            throw new FileSystemException(
                    from.toString(), null, "a new file cannot get its " + id + ": " + Disk.reason(e));
        }
    }

    private static int get(Path path, String attribute) throws IOException {
        return (int) Files.getAttribute(path, "unix:" + attribute);
    }

    /** Changes only what differs, as some file systems refuse every change. */
    private static void set(Path path, String attribute, int value) throws IOException {
        if (get(path, attribute) != value) {
            Files.setAttribute(path, "unix:" + attribute, value, NOFOLLOW_LINKS);
        }
    }
}
