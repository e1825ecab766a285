package io.trivet.torture.archive;

import io.trivet.torture.cluster.Unchecked;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A backup file, and what its manifest says. */
public record Backup(Path file, long index, long revision, long keys) {
    private static final int HEAD_BYTES = 1024;

    /** Reads the file's first lines. */
    public static Backup of(Path file) {
        String head = Unchecked.get(() -> {
            try (InputStream in = Files.newInputStream(file)) {
                return new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
            }
        });
        return new Backup(file, field(head, "index"), field(head, "revision"), field(head, "keys"));
    }

    private static long field(String head, String name) {
        Matcher line = Pattern.compile("\n" + name + " ([0-9]+)\n").matcher(head);
        if (!line.find()) {
            throw new IllegalStateException("a backup has no " + name + " in its manifest");
        }
        return Long.parseLong(line.group(1));
    }

    @Override
    public String toString() {
        return file + " (index " + index + ", revision " + revision + ")";
    }
}
