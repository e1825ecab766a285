package io.trivet.statemachine;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Looks at a store's rows behind its back, and copies its files as a crash would leave them. */
public final class Rows {
    public static final StoreOptions SMALL = new StoreOptions(1 << 20, 64 << 10, 64 << 10);

    private Rows() {}

    /** All rows of all families in hexadecimal, through a checkpoint made in a folder that does not exist yet. */
    static Map<Family, Map<String, String>> of(Store store, Path checkpoint) {
        store.checkpoint(checkpoint);
        try (Database database = Database.open(checkpoint, SMALL)) {
            return of(database);
        }
    }

    public static Map<Family, Map<String, String>> of(Database database) {
        Map<Family, Map<String, String>> all = new EnumMap<>(Family.class);
        try (View view = database.view()) {
            for (Family family : Family.values()) {
                Map<String, String> rows = new TreeMap<>();
                try (Cursor cursor = view.rows(family)) {
                    for (; cursor.hasRow(); cursor.next()) {
                        rows.put(hex(cursor.key()), hex(cursor.value()));
                    }
                }
                all.put(family, rows);
            }
        }
        return all;
    }

    /** The rows that a store must have whose log the model applied; none of {@code meta}. */
    static Map<Family, Map<String, String>> of(Model model) {
        Map<Family, Map<String, String>> all = new EnumMap<>(Family.class);
        for (Family family : List.of(Family.LATEST, Family.HISTORY, Family.CHANGES, Family.VALUES)) {
            all.put(family, new TreeMap<>());
        }
        for (ByteBuffer wrapped : model.keys.keySet()) {
            byte[] key = wrapped.array();
            List<Model.Version> versions = model.keys.get(wrapped);
            Model.Version newest = versions.get(versions.size() - 1);
            if (newest.record() != null) {
                all.get(Family.LATEST).put(hex(key), hex(newest.row()));
            }
            putValue(all, newest);
            for (Model.Kept kept : model.changesOf(key)) {
                Model.Version superseded = kept.superseded();
                if (superseded != null && superseded.hasValueApart()) {
                    putValue(all, superseded);
                    all.get(Family.HISTORY)
                            .put(
                                    "000080%014x%08x".formatted(kept.revision(), kept.ordinal()),
                                    place(superseded)
                                            + "%08x"
                                                    .formatted(
                                                            superseded.record().value().length));
                }
            }
            model.changesOf(key)
                    .forEach(kept -> all.get(Family.CHANGES)
                            .put(
                                    hex(Keys.change(kept.revision(), kept.ordinal())),
                                    hex(kept.change().encode())));
            for (Model.Kept kept : model.notedOf(key)) {
                String ordinal = kept.ordinal() == 0 ? "" : "%08x".formatted(kept.ordinal());
                all.get(Family.HISTORY).put(hex(Keys.history(key, kept.revision())), ordinal);
                all.get(Family.HISTORY).put(hex(Keys.note(kept.revision(), kept.ordinal())), hex(key));
            }
        }
        return all;
    }

    private static void putValue(Map<Family, Map<String, String>> all, Model.Version version) {
        if (version.hasValueApart()) {
            all.get(Family.VALUES).put(place(version), hex(version.record().value()));
        }
    }

    private static String place(Model.Version version) {
        return "%016x%08x".formatted(version.revision(), version.ordinal());
    }

    static ListRequest counting(KeyRange range) {
        return new ListRequest(range, 0, false, Detail.COUNT, Folding.NONE, 1, 1);
    }

    /** Of a range that fits into one page. */
    static long count(Store store, KeyRange range) {
        return ((ListResult.Page) store.view(view -> view.list(counting(range)))).count();
    }

    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    /** Copies the files of a store that is open, all as of one moment: what a kill -9 at that moment would leave. */
    static void copyAsCrashed(Path live, Path copy) throws IOException {
        while (!tryCopy(live, copy)) {
            Disk.deleteTree(copy);
        }
    }

    private static boolean tryCopy(Path live, Path copy) throws IOException {
        Files.createDirectories(copy);
        List<String> before = shape(live);
        for (Path file : Disk.list(live)) {
            try {
                Path target = copy.resolve(file.getFileName());
                if (ImmutableFiles.isImmutable(file)) {
                    Files.createLink(target, file);
                } else {
                    Files.copy(file, target);
                }
            } catch (NoSuchFileException deletedMeanwhile) {
                return false;
            }
        }
        return before.equals(shape(live));
    }

    /** Which files there are; that of the manifest, which alone says what belongs to the database, with its size. */
    private static List<String> shape(Path live) throws IOException {
        List<String> shape = new java.util.ArrayList<>();
        for (Path file : Disk.list(live)) {
            String name = file.getFileName().toString();
            shape.add(name.startsWith("MANIFEST") ? name + " " + Files.size(file) : name);
        }
        return shape;
    }
}
