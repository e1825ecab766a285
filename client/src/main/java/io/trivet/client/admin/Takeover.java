package io.trivet.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The plan or the result of a takeover, in which the surviving members of a cluster without a quorum form a new cluster.
 *
 * <pre>{@code
 * Takeover done = client.takeOver(List.of("node1", "node2", "node3"));
 * System.out.println(done.members() + " continue with the data of " + done.newest());
 * }</pre>
 *
 * @param id its ID, which is the same on all members; empty in a plan
 * @param time when it was decided; null in a plan
 * @param newest the member with the newest data
 * @param revision the old and the new cluster have the same writes up to this revision
 * @param age the staleness of that member's data at the time of the plan or decision; null if it is unknown
 * @param members the members of the new cluster, which are all voters
 * @param lost all other members, which are excluded for ever
 * @param reasons why each lost member could not be reached, by its ID
 */
public record Takeover(
        String id,
        @Nullable Instant time,
        String newest,
        long revision,
        @Nullable Duration age,
        List<String> members,
        List<String> lost,
        Map<String, String> reasons) {
    /** Creates the record, with copies of the collections. */
    public Takeover {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(newest, "newest");
        members = List.copyOf(members);
        lost = List.copyOf(lost);
        reasons = Map.copyOf(reasons);
    }
}
