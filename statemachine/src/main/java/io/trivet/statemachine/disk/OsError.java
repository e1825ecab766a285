package io.trivet.statemachine.disk;

import java.util.regex.Pattern;

/**
 * The errors of the operating system that Trivet tells apart. Neither Java nor RocksDB passes on an {@code errno}, only the C library's
 * text for it. {@code bin/trivet} turns the translation of these texts off, whatever the locale. The C libraries differ in some of them.
 *
 * <p>Most errors match none of these. Such an error proves neither that the file is intact nor that it is corrupt.
 */
public enum OsError {
    /**
     * A bad sector (EIO, or ENODATA with direct I/O), or a bad checksum or structure in the file system (EBADMSG,
     * EUCLEAN).
     */
    CORRUPT("Input/output error|I/O error|No data available|Bad message|Structure needs cleaning"),
    /** A transient shortage of memory or file descriptors: ENOMEM, ENOBUFS, EMFILE, ENFILE. */
    SHORTAGE("Cannot allocate memory|Out of memory|No buffer space|Too many open files|No file descriptors"),
    /** ENOSPC, EDQUOT. */
    FULL("No space left on device|[Qq]uota exceeded"),
    /** ENOENT, as RocksDB reports it. Java has an exception type for it. */
    MISSING("No such file or directory"),
    /** A path or a permission is wrong, and Java has no type for it in most calls: ENOTDIR, EPERM. */
    REFUSED("Not a directory|Operation not permitted"),
    /** EPIPE. */
    BROKEN_PIPE("Broken pipe");

    private final Pattern texts;

    OsError(String texts) {
        this.texts = Pattern.compile(texts);
    }

    /** Whether a failure's message names such an error. */
    public boolean caused(Exception failure) {
        return texts.matcher(String.valueOf(failure.getMessage())).find();
    }
}
