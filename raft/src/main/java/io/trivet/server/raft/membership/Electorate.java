package io.trivet.server.raft.membership;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The voters of a term, as its leader counts them for reads.
 *
 * @param others the other voters by their instances. One whose instance was removed is missing, and still counts for the quorum's size
 * @param needed how many of them are a quorum, together with the leader if that has a vote
 */
public record Electorate(long term, Map<String, Address> others, int needed) {

    static Electorate of(long term, Address leader, Set<Address> voters, Membership members) {
        Map<String, Address> others = new LinkedHashMap<>();
        for (Member member : members.members()) {
            Address at = Members.raft(member);
            if (!member.instance().isEmpty() && voters.contains(at) && !at.equals(leader)) {
                others.put(member.instance(), at);
            }
        }
        return new Electorate(term, others, voters.size() / 2 + (voters.contains(leader) ? 0 : 1));
    }
}
