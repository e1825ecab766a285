package io.trivet.server.raft.join;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The differences between two lists of members. */
final class Differences {
    private Differences() {}

    /** The differences as readable text, empty when there are none. The order of the lists does not matter. */
    static String between(List<Member> here, List<Member> there) {
        List<String> differences = new ArrayList<>();
        for (Member member : here) {
            Member other = find(there, member.id());
            if (other == null) {
                differences.add(member.id() + " is listed here only");
            } else {
                compare(member, other, "raft", Member::raft, differences);
                compare(member, other, "http", Member::http, differences);
            }
        }
        for (Member member : there) {
            if (find(here, member.id()) == null) {
                differences.add(member.id() + " is listed there only");
            }
        }
        return String.join(", ", differences);
    }

    private static void compare(
            Member here, Member there, String what, Function<Member, Address> address, List<String> differences) {
        if (!address.apply(here).equals(address.apply(there))) {
            differences.add("the " + what + " address of " + here.id() + " is " + address.apply(there) + " there and "
                    + address.apply(here) + " here");
        }
    }

    private static @Nullable Member find(List<Member> members, String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
