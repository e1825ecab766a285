package io.trivet.server.cli.cluster;

import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.server.text.Sizes;

/** Describes how far a member is in joining the cluster, in words that follow its name. */
public final class MemberProgress {
    public static final String VOTES = "is a member that votes";
    public static final String OBSERVES = "is an observer";

    /** The largest lag that counts as caught up. Under load a member always lags a little. */
    private static final long SMALL_LAG = 1_000;

    private MemberProgress() {}

    public static boolean responds(Member member) {
        return !member.role().equals("unreachable");
    }

    /** Whether a member responds and has a vote. An observer that is about to lose its vote does not count. */
    public static boolean votes(Member member) {
        return !member.observer() && of(member).equals(VOTES);
    }

    public static boolean hasCaughtUp(Member member) {
        return member.totalBytes() == 0 && member.appliedIndex() > 0 && member.lag() <= SMALL_LAG;
    }

    public static String of(Member member) {
        if (member.totalBytes() > 0) {
            return "is loading its data, " + loaded(member);
        }
        return switch (member.role()) {
            case "unreachable" -> "does not respond yet";
            case "observer" -> hasCaughtUp(member) ? OBSERVES : catchingUp(member.lag());
            case "learner" -> catchingUp(member.lag());
            default -> VOTES;
        };
    }

    /** How much of its data a member has loaded, such as {@code 37% of 3.4 GiB}. */
    public static String loaded(Member member) {
        return member.loadedBytes() * 100 / member.totalBytes() + "% of " + Sizes.format(member.totalBytes());
    }

    private static String catchingUp(long lag) {
        return "is catching up" + (lag > 0 ? ", " + lag + " log entries behind" : "");
    }
}
