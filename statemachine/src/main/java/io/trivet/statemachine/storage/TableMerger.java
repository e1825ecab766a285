package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.CorruptException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.rocksdb.LevelMetaData;
import org.rocksdb.SstFileMetaData;

/**
 * Merges small table files, so that their number follows the size of the store and not its age.
 *
 * <p>Each flush writes a table. If that overlaps no other, as with revisions and other ascending keys, RocksDB moves it down as it is, and
 * never merges it. This class merges neighbours within each level, until any {@value #MIN_TABLES} of them exceed {@link #MAX_BYTES}.
 * That changes no content, so replicas need not agree on it, and a crash loses only work.
 *
 * <p>One thread at a time, concurrently with the apply thread.
 */
public final class TableMerger {
    private static final int MIN_TABLES = 8;

    /**
     * A merged table is merged again with the next small ones, until it has this size. Its index counts uncompressed: RocksDB
     * holds several copies of that in memory, and long keys may make it a hundred times as large as the file.
     */
    private static final long MAX_BYTES = 8 << 20;

    /** A merge cannot be canceled, and closing the store waits for it. */
    private static final int MAX_TABLES = 1_000;

    private final DatabaseFiles files;

    /** The version at which each family had nothing to merge. So an idle store lists no files. */
    private final Map<Family, Long> finished = new EnumMap<>(Family.class);

    public TableMerger(Database database) {
        this.files = database.files();
    }

    /**
     * Merges some tables, if the disk has space for that, and returns their number.
     *
     * @throws CorruptException when one is corrupt
     */
    public int step() {
        for (Family family : Family.values()) {
            int merged = step(family);
            if (merged > 0) {
                return merged;
            }
        }
        return 0;
    }

    private int step(Family family) {
        Long version = files.version(family);
        if (version.equals(finished.get(family))) {
            return 0;
        }
        List<LevelMetaData> levels = files.levels(family);
        for (LevelMetaData level : levels.subList(1, levels.size())) { // RocksDB empties level 0 by itself
            if (smallRun(level.files(), SstFileMetaData::size).isEmpty()) { // spares reading the tables
                continue;
            }
            Map<String, Long> indexes = files.indexBytes(family);
            List<SstFileMetaData> run =
                    smallRun(level.files(), table -> table.size() + indexes.getOrDefault(table.fileName(), MAX_BYTES));
            if (!run.isEmpty()) {
                long bytes = run.stream().mapToLong(SstFileMetaData::size).sum();
                return bytes < files.spareBytes() && files.merge(family, run, level.level()) ? run.size() : 0;
            }
        }
        finished.put(family, version);
        return 0;
    }

    /** Finds the first run of adjacent tables that fit into one; empty if no run is long enough. */
    private static List<SstFileMetaData> smallRun(List<SstFileMetaData> tables, ToLongFunction<SstFileMetaData> size) {
        for (int first = 0; first < tables.size(); first++) {
            int limit = Math.min(tables.size(), first + MAX_TABLES);
            int end = first;
            for (long left = MAX_BYTES; end < limit && !tables.get(end).beingCompacted(); end++) {
                left -= size.applyAsLong(tables.get(end));
                if (left < 0) {
                    break;
                }
            }
            if (end - first >= MIN_TABLES) {
                return tables.subList(first, end);
            }
        }
        return List.of();
    }
}
