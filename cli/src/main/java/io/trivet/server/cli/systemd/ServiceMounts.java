package io.trivet.server.cli.systemd;

import com.google.common.collect.ImmutableList;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The file systems as this process sees them: whether a directory's disk is mounted, and whether a service's sandbox lets it
 * keep files there.
 */
public final class ServiceMounts {
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final int MAX_LINKS = 40;

    /**
     * A line of proc_pid_mountinfo(5).
     *
     * @param root the directory of the file system that is mounted
     * @param options the file system's options, which name the subvolume on Btrfs
     * @param isMadeReadOnly whether this mount is read-only, and its file system is not
     */
    private record Mount(String device, Path root, Path point, String options, boolean isMadeReadOnly) {
        /** Whether this is a bind mount of the directory that it covers. */
        boolean isOnItself(Mount below) {
            return device.equals(below.device)
                    && options.equals(below.options)
                    && root.equals(below.root.resolve(below.point.relativize(point)));
        }
    }

    private final List<Mount> mounts = new ArrayList<>();
    private final List<Path> expected = new ArrayList<>();

    ServiceMounts(String mountinfo, String fstab) {
        for (List<String> fields : table(mountinfo)) {
            String options = fields.get(fields.size() - 1);
            boolean isMadeReadOnly = fields.get(5).startsWith("ro") && options.startsWith("rw");
            mounts.add(
                    new Mount(fields.get(2), Path.of(fields.get(3)), Path.of(fields.get(4)), options, isMadeReadOnly));
        }
        for (List<String> fields : table(fstab)) {
            // A directory that is bound on itself has the same files without that mount.
            if (fields.size() > 1
                    && fields.get(1).startsWith("/")
                    && !Path.of(fields.get(0)).equals(Path.of(fields.get(1)))) {
                expected.add(Path.of(fields.get(1)));
            }
        }
    }

    private static List<List<String>> table(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line ->
                        BLANKS.splitAsStream(line).map(ServiceMounts::unescape).toList())
                .toList();
    }

    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(octal -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))));
    }

    private static ServiceMounts current() {
        return new ServiceMounts(read("/proc/self/mountinfo"), read("/etc/fstab"));
    }

    /**
     * Refuses a path on a disk of {@code /etc/fstab} that is not mounted. What is there may be an old copy, and what is written there
     * is hidden by the next mount.
     *
     * @param what names the path in the message
     * @throws Refusal when it is not mounted
     */
    public static void requireMounted(String what, Path path) {
        current().checkMounted(what, path);
    }

    /**
     * Checks a node's directories. The sandbox matters only if this process is a service of systemd.
     *
     * @throws Refusal when the node would use an old copy of its data, would lose its data, or could not write it
     */
    public static void check(NodeConfig config) {
        ServiceMounts mounts = current();
        if (!isService()) {
            mounts.checkMounted("data_dir", config.dataDir());
            return;
        }
        mounts.checkData(config.dataDir());
        NodeConfig.Audit audit = config.audit();
        String obstacle = audit == null ? null : mounts.obstacle("audit.file", directoryOf(audit.file()));
        if (obstacle != null) {
            LoggerFactory.getLogger(ServiceMounts.class).warn("{}", obstacle);
        }
    }

    private static Path directoryOf(Path file) {
        return file.toAbsolutePath().resolveSibling(".").normalize();
    }

    /**
     * Whether this process is a systemd service. Child processes inherit both variables. {@code SYSTEMD_EXEC_PID} is
     * set since systemd 248.
     */
    private static boolean isService() {
        String main = System.getenv("SYSTEMD_EXEC_PID");
        return main == null
                ? System.getenv("NOTIFY_SOCKET") != null
                : main.equals(Long.toString(ProcessHandle.current().pid()));
    }

    /** Any disk may have a name that is invalid in the locale's charset. {@link Path} would refuse the default replacement for that. */
    private static String read(String file) {
        try {
            return Charset.forName(System.getProperty("native.encoding"))
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE)
                    .replaceWith("?")
                    .decode(ByteBuffer.wrap(Files.readAllBytes(Path.of(file))))
                    .toString();
        } catch (IOException e) { // a machine need not have an fstab
            return "";
        }
    }

    void checkMounted(String what, Path given) {
        Path path = resolve(given);
        for (Path listed : expected) {
            Path point = resolve(listed, file -> isOnTheWayTo(path, file));
            if (path.startsWith(point) && !isMounted(point)) {
                throw Reason.STORAGE.because(
                        what + " is in " + path + ", but " + point
                                + " is not mounted, although /etc/fstab lists it. Mount it, or remove that line if the disk is out of use");
            }
        }
    }

    void checkData(Path dataDir) {
        checkMounted("data_dir", dataDir);
        String obstacle = obstacle("data_dir", dataDir);
        if (obstacle != null) {
            throw Reason.UNUSABLE_DIRECTORY.because(obstacle);
        }
    }

    /**
     * Whether a disk is mounted at a point. The sandbox bind-mounts each writable directory on itself, so a mount may
     * exist there without the disk.
     */
    private boolean isMounted(Path point) {
        Mount above = point.getParent() == null ? null : mountOf(point.getParent());
        return above == null
                || mounts.stream().anyMatch(mount -> mount.point().equals(point) && !mount.isOnItself(above));
    }

    /** Why the sandbox does not let the service keep files in a directory; null if it does. */
    @Nullable String obstacle(String setting, Path given) {
        Path directory = resolve(given);
        Mount mount = mountOf(directory);
        String start = setting + " is in " + directory + ", which systemd ";
        String other = ". Choose a directory elsewhere, such as /var/lib/trivet";
        if (mount == null) {
            return null;
        } else if (mount.root().toString().contains("/systemd-private-")) {
            return start + "empties whenever the service stops (PrivateTmp=)" + other;
        } else if (mount.root().endsWith("inaccessible/dir")) {
            return start + "hides from the service (ProtectHome= or InaccessiblePaths=)" + other;
        } else if (mount.isMadeReadOnly()) {
            return start + "makes read-only for the service (ProtectSystem=). Create it for the service's user, run"
                    + " systemctl edit trivet, and add ReadWritePaths=" + quoted(directory) + " under [Service]";
        }
        return null;
    }

    private static String quoted(Path directory) {
        String word = directory.toString().replace("%", "%%");
        return word.contains(" ") ? '"' + word + '"' : word;
    }

    /** The mount that contains a path. If several are at one point, the last is on top. */
    private @Nullable Mount mountOf(Path path) {
        Mount found = null;
        for (Mount mount : mounts) {
            if (path.startsWith(mount.point())
                    && (found == null || mount.point().startsWith(found.point()))) {
                found = mount;
            }
        }
        return found;
    }

    /** Whether a file is on one of the file systems that lead to a path. Any other may hang, as with a dead NFS server. */
    private boolean isOnTheWayTo(Path path, Path file) {
        Mount mount = mountOf(file);
        return mount == null || path.startsWith(mount.point());
    }

    private static Path resolve(Path given) {
        return resolve(given, file -> true);
    }

    /**
     * Follows symbolic links, also those to a disk that is missing.
     *
     * @param mayRead whether to look at a file; otherwise it counts as no link
     */
    private static Path resolve(Path given, Predicate<Path> mayRead) {
        Path path = given.toAbsolutePath();
        Path resolved = path.getRoot();
        Deque<Path> names = new ArrayDeque<>(ImmutableList.copyOf(path));
        for (int links = 0; !names.isEmpty(); ) {
            Path next = resolved.resolve(names.pop()).normalize();
            Path target = links < MAX_LINKS && mayRead.test(next) ? target(next) : null;
            if (target == null) {
                resolved = next;
            } else {
                links++;
                resolved = target.isAbsolute() ? target.getRoot() : resolved;
                ImmutableList.copyOf(target).reverse().forEach(names::push);
            }
        }
        return resolved;
    }

    /** What a symbolic link points to; null for any other file. */
    private static @Nullable Path target(Path file) {
        try {
            return Files.readSymbolicLink(file);
        } catch (IOException e) { // if it is a link, opening the directory fails too, with the cause
            return null;
        }
    }
}
