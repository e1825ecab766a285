package io.trivet.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides a process's file descriptors, including sockets. A node exits when it cannot open the next file of its log,
 * so each component has a share, and the connections of clients get what is left.
 *
 * @param limit as {@code ulimit -n} shows it
 */
public record OpenFiles(long limit) {
    /** The descriptors for the JARs, outgoing connections, and the files of snapshots, backups and the audit log. */
    private static final int OTHERS = 150;

    private static final int FOR_IO_THREAD = 2;
    private static final int MAX_FOR_STORE = 512;

    /** The maximum number of connections to the Raft port. Each member opens a few. */
    private static final int MAX_FOR_MEMBERS = 1000;

    private static final long LOG_FILE_BYTES = 8 << 20;

    /**
     * The maximum log size, in multiples of {@code raft.snapshot_log_size}. The log spans two snapshots, each of which
     * may come ten times as late while a member catches up.
     */
    private static final int LONGEST_LOG = 20;

    private static final OpenFiles UNLIMITED = new OpenFiles(Integer.MAX_VALUE);
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern SOFT_LIMIT = Pattern.compile("Max open files +(\\d+) ");

    /**
     * The limit of this process, which the JVM has raised to the hard limit. Only Linux reports it; elsewhere it is
     * taken as unlimited.
     */
    public static OpenFiles ofProcess() {
        try {
            Matcher limit = SOFT_LIMIT.matcher(Files.readString(LIMITS));
            return limit.find() ? new OpenFiles(Long.parseLong(limit.group(1))) : UNLIMITED;
        } catch (IOException e) {
            return UNLIMITED;
        }
    }

    /** How many table files RocksDB may keep open. It opens the others each time that it reads them. */
    public int forStore() {
        return (int) Math.min(MAX_FOR_STORE, limit / 10);
    }

    /** How many connections the Raft port may have. */
    public int forMembers() {
        return (int) Math.min(MAX_FOR_MEMBERS, limit / 10);
    }

    /** How many connections of clients a node may have: {@code http.max_connections} at most, and 0 if no file is left for them. */
    public int forClients(NodeConfig config) {
        long log = Math.min(forLongestLog(config), limit / 5);
        long left = limit - forStore() - forMembers() - log - forOthers(config);
        return (int) Math.max(0, Math.min(left, config.http().maxConnections()));
    }

    /** A limit that leaves room for all of {@code http.max_connections}. */
    public static long wanted(NodeConfig config) {
        return MAX_FOR_STORE
                + MAX_FOR_MEMBERS
                + forLongestLog(config)
                + forOthers(config)
                + config.http().maxConnections();
    }

    private static long forLongestLog(NodeConfig config) {
        return LONGEST_LOG * config.raft().snapshotLogBytes() / LOG_FILE_BYTES;
    }

    private static long forOthers(NodeConfig config) {
        return OTHERS + (long) FOR_IO_THREAD * config.http().ioThreads();
    }
}
