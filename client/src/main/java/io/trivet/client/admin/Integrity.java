package io.trivet.client.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows of the soundness of its data.
 *
 * <pre>{@code
 * for (ClusterStatus.Member member : client.status().members()) {
 *     Integrity.Repair repair = member.integrity().repair();
 *     if (repair != null) {
 *         System.out.println(member.id() + " repaired itself at " + repair.repaired());
 *     }
 * }
 * }</pre>
 *
 * @param damaged whether it has damage that is not repaired
 * @param check the last one that it has begun since its start; null without one
 * @param repair its last one; null without one
 */
public record Integrity(
        boolean damaged, @Nullable Check check, @Nullable Repair repair) {
    /** Of a member that tells nothing. */
    public static final Integrity UNKNOWN = new Integrity(false, null, null);

    /**
     * A member's part in a comparison of the replicas.
     *
     * @param index the log index at which they are compared
     * @param scrubs whether it reads all its files too
     * @param verdict {@code equal}, {@code different}, or {@code unknown} if no other voter has told its digest
     * @param digest of its content; empty while it reads
     * @param totalBytes an estimate of how much it has to read; 0 when it has ended
     */
    public record Check(
            long index,
            boolean running,
            boolean scrubs,
            String verdict,
            String digest,
            long readBytes,
            long totalBytes) {}

    /**
     * How a member has repaired itself.
     *
     * @param damage {@code store}, {@code snapshot}, {@code log}, {@code vote}, {@code identity}, {@code outvoted} or {@code forgotten}
     * @param detail what it found, for people
     * @param action what it did, for people
     * @param aside the directory, within its data directory, that has what it had before; empty without one
     */
    public record Repair(String damage, String detail, Instant found, Instant repaired, String action, String aside) {}
}
