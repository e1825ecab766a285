package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.backup.Source;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** A whole archiver, whose loops this thread turns when the cluster's clock says so. Dropping it is a kill -9. */
final class PlayedArchiver {
    private static final Duration TICK = Duration.ofMillis(500);

    final PlayedCluster cluster;
    final ArchiverPolicy policy;
    private final Map<Loop, Instant> due = new LinkedHashMap<>();
    private Duration reported;

    /** The timeline that status shows. */
    TimelineId timeline;

    PlayedArchiver(PlayedCluster cluster, MemoryBucket bucket, WorkDirectory work, ArchiverPolicy policy) {
        this.cluster = cluster;
        this.policy = policy;
        List<Member> members = cluster.nodes.stream().map(this::listening).toList();
        new Archiver(members, bucket, work, policy, cluster).loops().forEach(loop -> due.put(loop, Instant.MIN));
    }

    private Member listening(Member node) {
        return new Member() {
            @Override
            public LogPage log(OptionalLong after, boolean isStale) throws MemberException {
                return node.log(after, isStale);
            }

            @Override
            public Source backup() {
                return node.backup();
            }

            @Override
            public void report(String incarnation, TimelineId named, Duration age) {
                reported = age;
                timeline = named;
            }
        };
    }

    static void run(PlayedCluster clock, Collection<PlayedArchiver> all, Duration time) {
        for (long i = 0; i < time.dividedBy(TICK); i++) {
            clock.pass(TICK);
            all.forEach(PlayedArchiver::turn);
        }
    }

    void run(Duration time) {
        run(cluster, List.of(this), time);
    }

    private void turn() {
        for (Map.Entry<Loop, Instant> loop : due.entrySet()) {
            while (!loop.getValue().isAfter(cluster.realTime())) {
                loop.setValue(cluster.realTime().plus(loop.getKey().runStep()));
            }
        }
    }

    /** Whether its last report says that every write can be restored. */
    boolean isComplete() {
        return reported != null && reported.compareTo(TICK) <= 0;
    }
}
