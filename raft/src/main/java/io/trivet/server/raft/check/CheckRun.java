package io.trivet.server.raft.check;

import com.google.common.collect.Comparators;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.Installation;
import io.trivet.server.directory.CopyMarker;
import io.trivet.server.directory.Corruption;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity.Check;
import io.trivet.server.raft.peer.Integrity.Verdict;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.ContentDigest;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in one {@link Command.Check}: it computes its digest, scrubs its files if that is asked for, and
 * compares the digest with those that the voters report in their status. Its steps run on one thread; any may ask for
 * its {@link #state}.
 */
final class CheckRun {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCheck.class);
    private static final long STEP_BYTES = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(200);

    /** How long to wait for a voter that responds, but has not applied the check's entry. */
    private static final Duration VOTER_TIMEOUT = Duration.ofSeconds(5);

    /** The poll interval for late digests: a voter that is down or far behind may report its digest much later. */
    private static final Duration LATE_POLL = Duration.ofSeconds(5);

    private final ReplicaCheck.Replica replica;
    private final long index;
    private final boolean scrubs;
    private final ContentDigest content;
    private final CheckPace pace;
    private final Map<String, Check> reported = new HashMap<>();

    private @Nullable ScrubPass pass;
    private String digest = "";
    private @Nullable Deadline voterDeadline;
    private volatile Check state;
    private final AtomicLong workNanos = new AtomicLong();

    /** @param before the verdict of the last check */
    CheckRun(
            ReplicaCheck.Replica replica,
            long index,
            boolean scrubs,
            ContentDigest content,
            CheckPace pace,
            Verdict before) {
        this.replica = replica;
        this.index = index;
        this.scrubs = scrubs;
        this.content = content;
        this.pace = pace;
        this.state = new Check(index, scrubs, true, LoadingProgress.NONE, "", false, before);
    }

    Check state() {
        return state;
    }

    /** How long the digest has taken, without its pauses. */
    long workNanos() {
        return workNanos.get();
    }

    /** Runs one step. Returns the delay until the next; null after the last. */
    @Nullable Duration step() {
        try {
            if (digest.isEmpty()) {
                return digestSome();
            } else if (state.digest().isEmpty()) {
                return scrubSome();
            }
            return compare(replica.voters().get());
        } catch (IOException | StoreException e) {
            if (e instanceof CorruptException corruption) {
                replica.health().reportCorruption(corruption); // before the status shows the check as finished
            }
            state = new Check(index, scrubs, false, LoadingProgress.NONE, "", false, state.verdict());
            LOG.info("the check at index {} has ended without a result: {}", index, e.getMessage());
            return null;
        }
    }

    /** Advances the digest, using at most half of a core unless an operator waits for it. */
    private Duration digestSome() {
        long begun = replica.scheduler().nanoTime();
        String found = content.advance(STEP_BYTES);
        long nanos = replica.scheduler().nanoTime() - begun;
        workNanos.addAndGet(nanos);
        // The first pass only gives the size for the progress. Its files may be gone when the digest is complete.
        if (scrubs && (pass == null || found != null)) {
            pass = replica.scrubber().begin();
        }
        if (found != null) {
            digest = found;
            content.close();
        }
        showProgress();
        return Comparators.max(scrubs ? Duration.ZERO : Duration.ofNanos(nanos), pace.pauseAfterDigesting(nanos));
    }

    private Duration scrubSome() throws IOException {
        long begun = replica.scheduler().nanoTime();
        if (pass != null && replica.scrubber().step(pass)) {
            showProgress();
            return pace.pauseAfter(replica.scheduler().nanoTime() - begun);
        } else if (pass != null && pass.hasGaps()) {
            throw new IOException("a file was not scrubbed"); // without a digest, no member reports it as intact
        } else {
            state = new Check(
                    index,
                    scrubs,
                    true,
                    state.progress(),
                    digest,
                    CopyMarker.exists(replica.snapshots()),
                    state.verdict());
            voterDeadline = Deadline.after(VOTER_TIMEOUT, replica.scheduler());
        }
        return Duration.ZERO;
    }

    /**
     * Updates the progress. The content's size is estimated by that of the files, which are compressed but hold some of
     * it twice.
     */
    private void showProgress() {
        LoadingProgress files = pass == null ? LoadingProgress.NONE : pass.progress();
        long total = digest.isEmpty() ? Math.max(content.bytes(), files.totalBytes()) : content.bytes();
        state = new Check(
                index,
                scrubs,
                true,
                new LoadingProgress(content.bytes() + files.loadedBytes(), total + files.totalBytes()),
                "",
                false,
                state.verdict());
    }

    private @Nullable Duration compare(List<MemberView> voters) throws IOException {
        for (MemberView voter : voters) {
            Check theirs = voter.status().check();
            if (theirs.index() == index && !theirs.digest().isEmpty()) {
                reported.put(voter.member().id(), theirs);
            }
        }
        reported.keySet()
                .retainAll(voters.stream().map(voter -> voter.member().id()).toList());
        List<MemberView> missing = voters.stream()
                .filter(voter -> !reported.containsKey(voter.member().id())
                        && voter.status().check().index() <= index)
                .toList();
        DigestComparison comparison = new DigestComparison(replica.self(), digest, voters.size(), reported);
        if (!comparison.outvotedBy().isEmpty()) {
            conclude(Verdict.DIFFERENT, state.isCopy());
            String detail = "at index " + index + " this node's replica differs from those of "
                    + String.join(" and ", comparison.outvotedBy());
            replica.stop().accept(Corruption.of(Corruption.Kind.OUTVOTED, detail));
            return null;
        } else if (state.isRunning() && missing.stream().anyMatch(this::isExpected)) {
            return POLL;
        } else if (comparison.isUnanimous()) {
            CopyMarker.deleteUpTo(replica.snapshots(), index);
        }
        if (comparison.verdict() == Verdict.DIFFERENT && (state.isRunning() || state.verdict() != Verdict.DIFFERENT)) {
            LOG.error(
                    "at index {} this node's replica differs from that of {}, and nothing proves which is right; see {}",
                    index,
                    String.join(" and ", comparison.others()),
                    Installation.file("docs/repair.md"));
        }
        conclude(comparison.verdict(), state.isCopy() && !comparison.isUnanimous());
        return missing.isEmpty() ? null : LATE_POLL;
    }

    private boolean isExpected(MemberView voter) {
        Check theirs = voter.status().check();
        return theirs.index() == index
                ? theirs.isReading()
                : voter.status().role() != Role.UNREACHABLE
                        && !Objects.requireNonNull(voterDeadline).hasPassed();
    }

    private void conclude(Verdict verdict, boolean isCopy) {
        state = new Check(index, scrubs, false, LoadingProgress.NONE, digest, isCopy, verdict);
    }

    /** Releases what the store keeps for this run. */
    void close() {
        content.close();
    }
}
