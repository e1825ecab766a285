package io.trivet.client.admin;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The results of a member's integrity checks and repairs.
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
 * @param damaged whether it has corrupt data that is not repaired yet
 * @param check its last check since its start; null if there was none
 * @param repair its last repair; null if there was none
 */
public record Integrity(
        boolean damaged, @Nullable Check check, @Nullable Repair repair) {
    /** The integrity of a member that reports none, such as an unreachable one. */
    public static final Integrity UNKNOWN = new Integrity(false, null, null);

    /**
     * A member's part in a comparison of the replicas.
     *
     * @param index the log index at which they are compared
     * @param scrubs whether it also verifies the checksums of all its files
     * @param verdict {@code equal}, {@code different}, or {@code unknown} if no other voter has reported its digest
     * @param digest the digest of its data; empty while the check runs
     * @param totalBytes an estimate of how much it has to read; 0 once the check has finished
     */
    public record Check(
            long index,
            boolean running,
            boolean scrubs,
            String verdict,
            String digest,
            long readBytes,
            long totalBytes) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Check {
            Objects.requireNonNull(verdict, "verdict");
            Objects.requireNonNull(digest, "digest");
        }
    }

    /**
     * A repair that a member has made by itself.
     *
     * @param damage what was corrupt or lost: {@code store}, {@code snapshot}, {@code log}, {@code vote}, {@code identity},
     *     {@code outvoted} or {@code forgotten}
     * @param detail a description of what it found
     * @param action a description of what it did
     * @param aside the directory, within its data directory, that keeps the replaced files; empty if there is none
     */
    public record Repair(String damage, String detail, Instant found, Instant repaired, String action, String aside) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Repair {
            Objects.requireNonNull(damage, "damage");
            Objects.requireNonNull(detail, "detail");
            Objects.requireNonNull(found, "found");
            Objects.requireNonNull(repaired, "repaired");
            Objects.requireNonNull(action, "action");
            Objects.requireNonNull(aside, "aside");
        }
    }
}
