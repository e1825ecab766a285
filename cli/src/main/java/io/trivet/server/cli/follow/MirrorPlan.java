package io.trivet.server.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.server.cli.process.Decoding;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What must change in a directory, so that it shows some records. It only reads the directory, and follows no symbolic link.
 *
 * <p>An <i>entry</i> is a path below the root. That of a directory ends with a slash, so it sorts before the directory's content.
 */
final class MirrorPlan {
    private static final int MAX_NAME_BYTES = 255;

    /** The limit of macOS. That of Linux is higher. */
    private static final int MAX_PATH_BYTES = 1023;

    /** The entries that the mirror has created, and that are still there. */
    final NavigableSet<String> own = new TreeSet<>();

    /** Those of {@link #own} that no record needs. */
    final NavigableSet<String> obsolete = new TreeSet<>();

    final NavigableSet<String> missingDirectories = new TreeSet<>();

    /** The records whose files are missing or different. */
    final Map<String, KeyValue> writes = new TreeMap<>();

    /** The reasons why records get no file, by name. */
    final Map<String, String> skipped = new TreeMap<>();

    /** Whether a record is skipped for something in the directory, which may go without a change of the records. */
    boolean isObstructed;

    private final Path root;
    private final Permissions permissions;
    private final Map<String, Kind> kinds = new HashMap<>();

    private enum Kind {
        ABSENT,
        FILE,
        DIRECTORY,
        OTHER
    }

    /** @param listed the entries that the mirror may have created */
    MirrorPlan(Path root, Set<String> listed, Map<String, KeyValue> records, Permissions permissions)
            throws IOException {
        this.root = root;
        this.permissions = permissions;
        for (String entry : listed) {
            String name = nameOf(entry);
            if (flaw(name) == null && kind(name) == (entry.endsWith("/") ? Kind.DIRECTORY : Kind.FILE)) {
                own.add(entry);
            }
        }
        obsolete.addAll(own);
        NavigableMap<String, KeyValue> valid = new TreeMap<>();
        records.forEach((name, record) -> {
            String flaw = flaw(name);
            if (flaw == null) {
                valid.put(name, record);
            } else {
                skipped.put(name, flaw);
            }
        });
        for (Map.Entry<String, KeyValue> record : valid.entrySet()) {
            String name = record.getKey();
            String next = valid.ceilingKey(name + "/");
            if (next != null && next.startsWith(name + "/")) {
                skipped.put(name, "other keys need a directory of this name");
            } else {
                add(name, record.getValue());
            }
        }
    }

    /** Why a name cannot be a file's below the root; null if it can. */
    private @Nullable String flaw(String name) {
        if (!Keys.isText(name) || name.indexOf('\0') >= 0) {
            return "it is not text in UTF-8, or has a NUL";
        } else if (!Decoding.charset().newEncoder().canEncode(name)) {
            return "it has a character that is not in " + Decoding.charset() + ", the charset of the locale";
        }
        for (String part : name.split("/", -1)) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                return "a part of its path is empty, . or ..";
            } else if (part.equalsIgnoreCase(MirrorState.NAME)) {
                return "mirrors keep their state in " + MirrorState.NAME;
            } else if (bytes(part) > MAX_NAME_BYTES) {
                return "a part of its path has more than " + MAX_NAME_BYTES + " bytes";
            }
        }
        return bytes(root + "/" + name) > MAX_PATH_BYTES ? "its path has more than " + MAX_PATH_BYTES + " bytes" : null;
    }

    private static int bytes(String text) {
        return text.getBytes(Decoding.charset()).length;
    }

    private void add(String name, KeyValue record) throws IOException {
        String obstacle = obstacle(name);
        if (obstacle != null) {
            skipped.put(name, Text.line(root.resolve(obstacle).toString()) + " is in the way, and is not the mirror's");
            isObstructed = true;
            return;
        }
        for (String parent : parents(name)) {
            obsolete.remove(parent + "/");
            if (kind(parent) != Kind.DIRECTORY) {
                missingDirectories.add(parent + "/");
            }
        }
        obsolete.remove(name);
        Path file = root.resolve(name);
        if (kind(name) != Kind.FILE || !hasContent(file, record.value()) || !permissions.fit(file)) {
            writes.put(name, record);
        }
    }

    /** What the mirror would have to delete or follow for a file, but must not; null if there is nothing. */
    private @Nullable String obstacle(String name) throws IOException {
        for (String parent : parents(name)) {
            boolean isOwn = own.contains(parent) || own.contains(parent + "/");
            if (!isOwn && kind(parent) != Kind.ABSENT && !isUsableDirectory(parent)) {
                return parent;
            }
        }
        return kind(name) == Kind.ABSENT || own.contains(name) || isAllOwn(name) ? null : name;
    }

    private boolean isUsableDirectory(String name) throws IOException {
        Path path = root.resolve(name);
        return kind(name) == Kind.DIRECTORY && Files.isWritable(path) && Files.isExecutable(path);
    }

    private boolean isAllOwn(String directory) throws IOException {
        if (!own.contains(directory + "/")) {
            return false;
        }
        try (Stream<Path> children = Files.list(root.resolve(directory))) {
            for (Path child : children.toList()) {
                String name = directory + "/" + child.getFileName();
                if (!own.contains(name) && !isAllOwn(name)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean hasContent(Path file, byte[] value) throws IOException {
        try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
            return Arrays.equals(in.readNBytes(value.length + 1), value);
        }
    }

    /** The deepest directory above a name that exists already. */
    Path existingParent(String name) throws IOException {
        for (String parent : parents(name).reversed()) {
            if (kind(parent) == Kind.DIRECTORY) {
                return root.resolve(parent);
            }
        }
        return root;
    }

    /** What is at a name. Nothing is below a symbolic link. */
    private Kind kind(String name) throws IOException {
        Kind kind = kinds.get(name);
        if (kind == null) {
            int slash = name.lastIndexOf('/');
            kind = slash < 0 || kind(name.substring(0, slash)) == Kind.DIRECTORY ? inspect(name) : Kind.ABSENT;
            kinds.put(name, kind);
        }
        return kind;
    }

    private Kind inspect(String name) throws IOException {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(root.resolve(name), BasicFileAttributes.class, NOFOLLOW_LINKS);
            return found.isRegularFile() ? Kind.FILE : found.isDirectory() ? Kind.DIRECTORY : Kind.OTHER;
        } catch (NoSuchFileException e) {
            return Kind.ABSENT;
        }
    }

    /** The directories above a name, from the top. */
    static List<String> parents(String name) {
        List<String> parents = new ArrayList<>();
        for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            parents.add(name.substring(0, slash));
        }
        return parents;
    }

    static String nameOf(String entry) {
        return entry.endsWith("/") ? entry.substring(0, entry.length() - 1) : entry;
    }
}
