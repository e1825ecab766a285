package io.trivet.server.cli.cluster;

import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.Integrity;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Tracks one member's status during a check, until it is known whether the member is intact. Not thread-safe. */
public final class CheckedMember {
    private static final Duration SILENCE = Duration.ofSeconds(3);
    private static final Duration STANDSTILL = Duration.ofSeconds(30);
    private static final int DIGEST_DIGITS = 12;

    /** @param text the verdict, printed after the member's name */
    public record Result(boolean isIntact, String text) {}

    private final long index;
    private final Member before;
    private final boolean isAlone;
    private Member last;
    private Duration changedAt = Duration.ZERO;
    private @Nullable Result result;

    /**
     * @param index the log index of the check
     * @param before the member's status before the check
     * @param isAlone whether there is no other voter to compare it with
     */
    public CheckedMember(long index, Member before, boolean isAlone) {
        this.index = index;
        this.before = before;
        this.isAlone = isAlone;
        this.last = before;
    }

    /** The verdict, or null until it is known. */
    public @Nullable Result result() {
        return result;
    }

    /**
     * @param now the member's current status; null if it is no longer a member
     * @param elapsed the time since the check began
     */
    public void update(@Nullable Member now, Duration elapsed) {
        if (result != null) {
            return;
        } else if (now == null) {
            result = notChecked("it was removed");
            return;
        } else if (now.appliedIndex() != last.appliedIndex() || now.loadedBytes() != last.loadedBytes()) {
            changedAt = elapsed;
        }
        last = now;
        result = judge(now, elapsed.minus(changedAt));
    }

    private @Nullable Result judge(Member member, Duration unchanged) {
        Integrity.Check check = member.integrity().check();
        Integrity.Repair repair = member.integrity().repair();
        if (member.integrity().damaged()) {
            return new Result(false, "damaged: " + member.fault());
        } else if (!MemberProgress.responds(member)) {
            return unchanged.compareTo(SILENCE) < 0
                    ? null
                    : notChecked(
                            MemberProgress.responds(before)
                                    ? "it has stopped responding; its log says why"
                                    : "it does not respond");
        } else if (repair != null
                && MemberProgress.responds(before)
                && !repair.equals(before.integrity().repair())) {
            return new Result(false, "was damaged: it " + RepairText.of(repair));
        } else if (check == null || check.index() < index) {
            return unchanged.compareTo(STANDSTILL) < 0 ? null : notChecked("it does not follow the leader's log");
        }
        return check.running() ? null : judge(check);
    }

    private Result judge(Integrity.Check check) {
        if (check.verdict().equals("different")) {
            return new Result(false, "differs from another replica, and nothing proves which is right" + digest(check));
        } else if (!check.scrubs()) {
            return notChecked("it has restarted or loaded a snapshot meanwhile; check again");
        } else if (check.digest().isEmpty()) {
            return notChecked("it could not read all its files; its log says why");
        }
        return isAlone || check.verdict().equals("equal")
                ? new Result(true, "sound" + digest(check))
                : notChecked("its files are sound, but no other voter has told its digest");
    }

    private static String digest(Integrity.Check check) {
        return check.digest().isEmpty()
                ? ""
                : " (digest " + check.digest().substring(0, DIGEST_DIGITS) + " at index " + check.index() + ")";
    }

    private static Result notChecked(String why) {
        return new Result(false, "not checked: " + why);
    }

    /** The progress of the check, such as {@code 40 %}. */
    public String progress() {
        Integrity.Check check = last.integrity().check();
        if (result != null) {
            return "done";
        }
        return check == null || check.index() < index || check.totalBytes() == 0
                ? "waits"
                : 100 * check.readBytes() / check.totalBytes() + " %";
    }
}
