package io.trivet.server.cli.follow;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.trivet.client.KeyValue;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * A directory with a file for each record. One thread uses it.
 *
 * <p>An update compares all files with the records, so it also completes one that {@code kill -9} has interrupted. It writes and syncs
 * all new content before it changes the first file, so a full disk leaves the former revision. An entry is listed as the mirror's own
 * from before its creation until after its deletion is on disk.
 */
final class Mirror implements AutoCloseable {
    private final Path root;
    private final String prefix;
    private final Permissions permissions;

    /** Is taken while the files are of two revisions, and for good when a signal ends this process. */
    private final Semaphore switching = new Semaphore(1);

    private final Thread atExit = new Thread(switching::acquireUninterruptibly, "trivet-stop");
    private MirrorState state;
    private boolean isObstructed;

    Mirror(Path root, String prefix, Permissions permissions) throws IOException {
        this.root = root.toAbsolutePath();
        this.prefix = prefix;
        this.permissions = permissions;
        state = openState();
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    private MirrorState openState() throws IOException {
        createIfMissing(root);
        return new MirrorState(root, prefix);
    }

    private void createIfMissing(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createIfMissing(Disk.parent(directory));
            Disk.makeDirectories(directory);
            permissions.open(directory);
        }
    }

    /** The cluster incarnation whose records the files have, if there are files. It is an empty text if it is unknown. */
    Optional<String> source() throws IOException {
        return state.own().stream().allMatch(entry -> entry.endsWith("/"))
                ? Optional.empty()
                : Optional.of(state.source());
    }

    /**
     * Makes the files those of some records.
     *
     * @param incarnation that of the cluster which has the records
     * @param records by the names of their files
     * @return the reasons why records have no file, by name
     */
    Map<String, String> update(String incarnation, Map<String, KeyValue> records) throws IOException {
        Set<String> listed = state.own();
        if (state.isGone()) {
            MirrorState gone = state;
            state = openState();
            gone.close();
        }
        state.setSource(incarnation);
        MirrorPlan plan = new MirrorPlan(root, listed, records, permissions);
        isObstructed = plan.isObstructed;
        Disk.deleteTree(state.staging());
        try {
            carryOut(plan, stage(plan));
        } finally {
            Disk.deleteTree(state.staging());
        }
        return plan.skipped;
    }

    /** Returns the new files by the names that they will get. */
    private Map<String, Path> stage(MirrorPlan plan) throws IOException {
        Map<String, Path> staged = new LinkedHashMap<>();
        for (Map.Entry<String, KeyValue> write : plan.writes.entrySet()) {
            if (staged.isEmpty()) {
                createDirectory(state.staging());
            }
            Path file = state.staging().resolve(String.valueOf(staged.size()));
            try (FileChannel channel = Disk.createFile(file, CREATE_NEW, WRITE)) {
                Channels.newOutputStream(channel).write(write.getValue().value());
                if (plan.own.contains(write.getKey())) {
                    permissions.inherit(file, root.resolve(write.getKey()));
                } else {
                    permissions.initialize(file, plan.existingParent(write.getKey()));
                }
                channel.force(true);
            }
            staged.put(write.getKey(), file);
        }
        return staged;
    }

    private void carryOut(MirrorPlan plan, Map<String, Path> staged) throws IOException {
        Set<String> own = new HashSet<>(plan.own);
        own.addAll(plan.missingDirectories);
        own.addAll(staged.keySet());
        if (!staged.isEmpty() || plan.obsolete.stream().anyMatch(entry -> !entry.endsWith("/"))) {
            state.setChanged(true);
        }
        state.setOwn(own);
        Set<Path> touched = new HashSet<>();
        switching.acquireUninterruptibly();
        try {
            for (String entry : plan.obsolete.descendingSet()) {
                if (delete(place(entry, touched))) {
                    own.remove(entry);
                }
            }
            for (String entry : plan.missingDirectories) {
                createDirectory(place(entry, touched));
            }
            for (String entry : own) {
                if (entry.endsWith("/")) {
                    permissions.open(resolve(entry));
                }
            }
            for (Map.Entry<String, Path> file : staged.entrySet()) {
                Files.move(file.getValue(), place(file.getKey(), touched), StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            switching.release();
        }
        for (Path directory : touched) {
            if (Files.isDirectory(directory)) {
                Disk.sync(directory);
            }
        }
        state.setOwn(own);
    }

    /** Resolves an entry that is about to change, and notes its directory. */
    private Path place(String entry, Set<Path> touched) throws IOException {
        Path path = resolve(entry);
        touched.add(Disk.parent(path));
        return path;
    }

    /** Resolves an entry, unless a link has appeared above it since the plan was made. */
    private Path resolve(String entry) throws IOException {
        String name = MirrorPlan.nameOf(entry);
        for (String parent : MirrorPlan.parents(name)) {
            if (Files.isSymbolicLink(root.resolve(parent))) {
                throw new FileSystemException(root.resolve(parent).toString(), null, "it is a symbolic link");
            }
        }
        return root.resolve(name);
    }

    /** Returns false for a directory that has another's files. */
    private static boolean delete(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
            return true;
        } catch (DirectoryNotEmptyException e) {
            return false;
        }
    }

    private static void createDirectory(Path path) throws IOException {
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Whether the last update has skipped a record for another's file. */
    boolean isObstructed() {
        return isObstructed;
    }

    /** Whether files have changed since {@link #acknowledgeChange}, even in an earlier process. */
    boolean hasChanged() throws IOException {
        return state.hasChanged();
    }

    void acknowledgeChange() throws IOException {
        state.setChanged(false);
    }

    @Override
    public void close() throws IOException {
        state.close();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            return; // the process is exiting
        }
    }
}
