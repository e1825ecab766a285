package io.trivet.server.upgrade;

import io.trivet.statemachine.command.Level;
import java.util.List;

/**
 * What one release writes. This build reads the formats of {@link #ALL}. {@code FormatsTest} compares each row with files of its release.
 *
 * @param level the highest {@link Level} that it supports
 * @param directory the format in {@code node.json}
 * @param store the format of the store at that level, also in snapshots and backups
 * @param backup the version in a backup's first line
 * @param archive the version of an archive's log segments; 0 if it has no archiver
 */
public record Formats(String release, int level, int directory, int store, int backup, int archive) {
    /** The oldest first. The last is this build. */
    public static final List<Formats> ALL = List.of(
            new Formats("0.1.0", 1, 3, 2, 1, 0), // SegmentNames upgrades up to here
            new Formats("0.2.0", 4, 3, 5, 1, 0),
            new Formats("0.3.0", 5, 3, 6, 1, 0),
            new Formats("0.4.0", 6, 3, 7, 1, 0),
            new Formats("0.5.0", 7, 3, 8, 1, 0), // VoteChecksum
            new Formats("0.6.0", 8, 3, 9, 1, 0), // LostTime
            new Formats("0.7.0", 8, 3, 9, 1, 1),
            new Formats("0.8.0", 9, 3, 10, 1, 1),
            new Formats("0.9.0", 10, 3, 11, 1, 1),
            new Formats("0.10.0", 11, 3, 12, 1, 1),
            new Formats("0.11.0", 12, 3, 13, 1, 1));

    static Formats of(String release) {
        return ALL.stream()
                .filter(row -> row.release.equals(release))
                .findFirst()
                .orElseThrow();
    }
}
