package io.trivet.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The members that are left of a cluster without a majority become a cluster of their own: a plan, or what was decided.
 *
 * <pre>{@code
 * Takeover done = client.takeOver(List.of("node1", "node2", "node3"));
 * System.out.println(done.members() + " go on with the data of " + done.newest());
 * }</pre>
 *
 * @param id the same at all members; empty in a plan
 * @param time when it was decided; null in a plan
 * @param newest the member with the newest data
 * @param revision the old and the new cluster agree on all writes up to it
 * @param age how long before the plan or the decision that member is known to have been up to date; null if that is not known
 * @param members those of the new cluster, which all vote
 * @param lost all other members, which are left out for ever
 * @param reasons what happened when each of these was asked, by its id; empty from a node of 0.5.0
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

    /** One without reasons. */
    public Takeover(
            String id,
            @Nullable Instant time,
            String newest,
            long revision,
            @Nullable Duration age,
            List<String> members,
            List<String> lost) {
        this(id, time, newest, revision, age, members, lost, Map.of());
    }
}
