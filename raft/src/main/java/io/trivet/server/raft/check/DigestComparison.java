package io.trivet.server.raft.check;

import io.trivet.server.raft.peer.Integrity.Check;
import io.trivet.server.raft.peer.Integrity.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The digests of the voters at one log entry, and what they prove about one replica. Immutable.
 *
 * @param own the digest of that replica
 * @param voters the number of voters
 * @param reported the checks that voters have reported, by their ids; includes this node if it votes
 * @param self the id of this node
 */
record DigestComparison(String self, String own, int voters, Map<String, Check> reported) {
    Verdict verdict() {
        if (reported.keySet().stream().allMatch(self::equals)) {
            return Verdict.UNKNOWN;
        }
        long equal = having(own).size();
        return equal == reported.size() || equal > voters / 2 ? Verdict.EQUAL : Verdict.DIFFERENT;
    }

    boolean isUnanimous() {
        return having(own).size() == voters;
    }

    /**
     * The voters that prove this replica wrong; empty without proof. They are a quorum with another digest, and two of them have applied
     * the log themselves since all were last equal.
     */
    List<String> outvotedBy() {
        return reported.values().stream()
                .map(Check::digest)
                .filter(digest -> !digest.equals(own))
                .map(this::having)
                .filter(equal -> equal.size() > voters / 2)
                .filter(equal -> equal.stream().filter(this::isWitness).count() >= 2)
                .findAny()
                .orElse(List.of());
    }

    private boolean isWitness(String id) {
        return !Objects.requireNonNull(reported.get(id)).isCopy();
    }

    /** The voters with another digest. */
    List<String> others() {
        return reported.keySet().stream()
                .filter(id -> !having(own).contains(id))
                .sorted()
                .toList();
    }

    private List<String> having(String digest) {
        return reported.entrySet().stream()
                .filter(voter -> voter.getValue().digest().equals(digest))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
