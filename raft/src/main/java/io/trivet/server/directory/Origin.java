package io.trivet.server.directory;

import io.trivet.server.config.NodeConfig.Member;
import io.trivet.statemachine.checkpoint.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The origin of a restored data directory, as text: {@code backup:DIGEST+BUMP@MEMBERS}, and {@code -tokens} after the
 * BUMP if the tokens were left out. MEMBERS is a digest of the members that it was restored for. They are in the
 * restored Raft snapshot, which Raft trusts rather than the configuration. If nodes were restored for different
 * members, they would elect several leaders within one cluster.
 *
 * <p>With an {@link AgeBump}, BUMP is 0 and {@code +age} follows MEMBERS. Releases before 0.10.0 would not raise the revision, and
 * that ending makes them refuse the directory.
 */
public final class Origin {
    private static final int MEMBERS_DIGITS = 16;
    private static final String BACKUP = "backup:";
    private static final String BY_AGE = "+age";

    private Origin() {}

    /** The origin of a directory that is restored for a cluster of these members. */
    public static String restored(String backupDigest, long bump, boolean withoutTokens, List<Member> members) {
        return BACKUP + backupDigest + "+" + bump + (withoutTokens ? "-tokens" : "") + "@" + digest(members);
    }

    /** The origin of a directory that is restored with an {@link AgeBump}. */
    public static String restoredByAge(String backupDigest, boolean withoutTokens, List<Member> members) {
        return restored(backupDigest, 0, withoutTokens, members) + BY_AGE;
    }

    /** Whether a directory with this origin may start in a cluster with these members. */
    static boolean fits(String origin, List<Member> members) {
        return !origin.startsWith(BACKUP) || origin.contains("@" + digest(members));
    }

    private static String digest(List<Member> members) {
        String list = members.stream()
                .map(member -> member.id() + "=" + member.raft())
                .sorted()
                .collect(Collectors.joining(","));
        byte[] digest = Sha256.digest().digest(list.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest).substring(0, MEMBERS_DIGITS);
    }
}
