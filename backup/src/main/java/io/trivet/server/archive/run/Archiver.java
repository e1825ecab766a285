package io.trivet.server.archive.run;

import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the archiver's loops, and reports their progress to the members. */
public final class Archiver {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration REPORT_EVERY = Duration.ofSeconds(2);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

    private final List<Member> members;
    private final Spool spool;
    private final LogFollower follower;
    private final Loop following;
    private final Loop uploading;
    private final List<Loop> others;
    private final CompletableFuture<Void> crash = new CompletableFuture<>();
    private boolean wasComplete;

    public Archiver(List<Member> members, Bucket bucket, WorkDirectory work, ArchiverPolicy policy) {
        this(members, bucket, work, policy, Clocks.SYSTEM);
    }

    Archiver(List<Member> members, Bucket bucket, WorkDirectory work, ArchiverPolicy policy, Clocks clocks) {
        this.members = members;
        this.spool = new Spool(bucket);
        this.follower = new LogFollower(members, bucket, spool, work, policy, clocks);
        BaseTask bases = new BaseTask(members, follower, bucket, work, policy, clocks);
        BucketCheckTask bucketCheck = new BucketCheckTask(follower::session, bucket, clocks);
        ForkPoll forkPoll = new ForkPoll(follower::session, bucket, policy, clocks);
        RetentionTask retention = new RetentionTask(follower::session, bucket, policy, clocks);
        this.following = new Loop("follow the log", follower::step, Duration.ofSeconds(1), clocks, crash);
        this.uploading = new Loop("upload the log", spool::step, Duration.ofSeconds(4), clocks, crash);
        this.others = List.of(
                new Loop("store a base", bases::step, Duration.ofMinutes(4), clocks, crash).withBackoffFactor(4),
                new Loop("check the archive", bucketCheck::step, Duration.ofSeconds(30), clocks, crash),
                new Loop("check for a fork", forkPoll::step, Duration.ofSeconds(10), clocks, crash),
                new Loop("list the archive", retention::step, Duration.ofMinutes(10), clocks, crash),
                new Loop("report", this::report, REPORT_EVERY, clocks, crash));
    }

    /**
     * Fails at once if the URL or the credentials are wrong. A target that is down is not an error: the archiver waits
     * for it.
     */
    public static void requireAccess(Bucket bucket) throws IOException {
        try {
            bucket.list("", item -> {
                throw new CancellationException(); // one is enough
            });
        } catch (CancellationException e) {
            return;
        } catch (BucketException e) {
            if (e.kind() != BucketException.Kind.UNAVAILABLE) {
                throw e;
            }
        }
    }

    /**
     * Starts the loops. The returned future fails on an internal error of the archiver. Failures of nodes, disks and
     * the bucket are retried.
     */
    public CompletableFuture<Void> start() {
        loops().forEach(Loop::start);
        return crash;
    }

    List<Loop> loops() {
        return Stream.concat(Stream.of(following, uploading), others.stream()).toList();
    }

    private Duration report() {
        String incarnation = follower.incarnation();
        TimelineSession session = follower.session();
        if (incarnation == null) {
            return Duration.ofMillis(250);
        }
        TimelineSession own = session != null && session.id().incarnation().equals(incarnation) ? session : null;
        Duration age = own == null ? null : own.age();
        TimelineId timeline = own != null && own.history().wasConfirmed() ? own.id() : null;
        members.forEach(member -> member.report(incarnation, timeline, age));
        if (age != null && !wasComplete) {
            LOG.info("the archive is complete, and follows the cluster");
        }
        wasComplete = age != null;
        return REPORT_EVERY;
    }

    /** Stops, and uploads the rest of the log if possible. Gives up after the timeout if a node or the bucket hangs. */
    public void stop(Duration timeout) {
        FutureTask<@Nullable Void> stopping = new FutureTask<>(() -> {
            stop();
            return null;
        });
        new Thread(stopping, "trivet-last-upload").start();
        try {
            stopping.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            LOG.warn("the last writes may not be archived: {}", e.toString());
        }
    }

    void stop() throws InterruptedException {
        for (Loop loop : others) {
            loop.stop(Duration.ZERO);
        }
        try {
            if (following.stop(STEP_TIMEOUT)) {
                follower.finish();
            }
            if (uploading.stop(STEP_TIMEOUT)) {
                while (!spool.isEmpty()) {
                    spool.step();
                }
            }
        } catch (IOException e) {
            LOG.warn("the last writes are not archived: {}", Loop.reason(e));
        }
    }
}
