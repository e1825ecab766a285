package io.trivet.server.archive.run;

import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the parts of the archiver. */
public final class Archiver {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration REPORT_EVERY = Duration.ofSeconds(2);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

    private final List<Member> members;
    private final Spool spool;
    private final Follower follower;
    private final Loop following;
    private final Loop uploading;
    private final List<Loop> others;
    private final CompletableFuture<Void> crash = new CompletableFuture<>();
    private @Nullable Session announced;

    public Archiver(List<Member> members, Bucket bucket, WorkDirectory work, Policy policy) {
        Clocks clocks = Clocks.SYSTEM;
        this.members = members;
        this.spool = new Spool(bucket);
        this.follower = new Follower(members, bucket, spool, work, policy, clocks);
        Bases bases = new Bases(members, follower, bucket, work, policy, clocks);
        Retention retention = new Retention(follower::session, bucket, policy, clocks);
        this.following = new Loop("follow the log", follower::step, Duration.ofSeconds(1), crash);
        this.uploading = new Loop("upload the log", spool::step, Duration.ofSeconds(4), crash);
        this.others = List.of(
                new Loop("store a base", bases::step, Duration.ofSeconds(8), crash),
                new Loop("list the archive", retention::step, Duration.ofMinutes(10), crash),
                new Loop("report", this::report, REPORT_EVERY, crash));
    }

    /** Returns what fails if the archiver meets a fault of its own. Faults of nodes, disks and the bucket are waited out. */
    public CompletableFuture<Void> start() {
        following.start();
        uploading.start();
        others.forEach(Loop::start);
        return crash;
    }

    private Duration report() {
        String incarnation = follower.incarnation();
        Session session = follower.session();
        if (incarnation == null) {
            return Duration.ofMillis(250);
        }
        Duration age = session != null && session.id().incarnation().equals(incarnation) ? session.age() : null;
        members.forEach(member -> member.report(incarnation, age));
        if (age != null && session != announced) {
            announced = session;
            LOG.info("the archive is complete, and follows the cluster");
        }
        return REPORT_EVERY;
    }

    /** Uploads the rest of the log if it can. A node or a bucket that hangs prolongs this, so the caller limits the time. */
    public void stop() throws InterruptedException {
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
