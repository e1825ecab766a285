package io.trivet.statemachine.disk;

import java.util.regex.Pattern;

/**
 * The errors of the operating system that Trivet tells apart. Neither Java nor RocksDB passes on an {@code errno}, only the C library's
 * text for it. {@code bin/trivet} turns the translation of these texts off, whatever the locale. The C libraries differ in some of them.
 *
 * <p>Most errors are of no kind here. Such an error proves nothing: the file is neither intact nor corrupt.
 */
public enum OsError {
    /** A bad sector (EIO, or ENODATA past the page cache), or a checksum or structure of the file system (EBADMSG, EUCLEAN). */
    CORRUPT("Input/output error|I/O error|No data available|Bad message|Structure needs cleaning"),
    /** Memory or file descriptors are short, which passes: ENOMEM, ENOBUFS, EMFILE, ENFILE. */
    SHORTAGE("Cannot allocate memory|Out of memory|No buffer space|Too many open files|No file descriptors"),
    /** ENOSPC, EDQUOT. */
    FULL("No space left on device|[Qq]uota exceeded"),
    /** ENOENT, of RocksDB. Java has a type for it. */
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
