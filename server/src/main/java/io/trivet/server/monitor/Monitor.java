package io.trivet.server.monitor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.monitor.ArchiveStatus.Gauges;
import io.trivet.server.monitor.FigureHistory.LeaderChange;
import io.trivet.server.monitor.FigureHistory.Point;
import io.trivet.server.raft.MemberReports;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Responses;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrapes the metrics of all members every {@link FigureHistory#INTERVAL}, as Prometheus would. So each node has the last
 * hour and the alerts of the whole cluster, including a member that is down now, and a request for them costs the other
 * members nothing. All of it is in memory only. Thread-safe; meters are read on a dedicated thread, and no method
 * blocks for long.
 */
public final class Monitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);
    private static final List<Measure> MEASURES = Stream.concat(
                    AlertRules.ALL.stream().flatMap(rule -> rule.condition().measures().stream()),
                    Stream.of(Figure.values()).flatMap(figure -> figure.measures().stream()))
            .distinct()
            .toList();

    private final Scheduler scheduler;
    private final InstantSource clock;
    private final String self;
    private final Metrics metrics;
    private final Supplier<ObjectNode> load;
    private final MemberReports cluster;
    private final TimerThread thread;
    private final long started;
    private final Alerts alerts = new Alerts();
    private final FigureHistory history = new FigureHistory();
    private Map<String, MemberMetrics> members = Map.of();

    /** @param members the ids of the current members */
    public record Past(Instant now, List<String> members, List<Point> points, List<LeaderChange> leaders) {}

    /** @param load a member's response to {@code GET /v1/load}, which must not be changed */
    public record Load(Instant time, ObjectNode load) {}

    /**
     * @param self the id of this node
     * @param started when the meters began to count, by {@link Scheduler#nanoTime}
     * @param load supplies this node's response to {@code GET /v1/load}
     */
    public Monitor(
            Scheduler scheduler,
            InstantSource clock,
            String self,
            Metrics metrics,
            long started,
            Supplier<ObjectNode> load,
            MemberReports cluster) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.self = self;
        this.metrics = metrics;
        this.load = load;
        this.cluster = cluster;
        this.thread = scheduler.timer("trivet-monitor");
        this.started = started;
    }

    public void start() {
        cluster.respondWith(() -> CompletableFuture.supplyAsync(() -> report().encode(), thread.executor()));
        thread.every(
                FigureHistory.INTERVAL,
                () -> cluster.status()
                        .thenComposeAsync(this::collect, thread.executor())
                        .exceptionally(Monitor::log));
    }

    /** Logs a failure, except the rejection of a task after the monitor was closed. */
    private static @Nullable Void log(Throwable failure) {
        if (!(Threads.unwrap(failure) instanceof RejectedExecutionException)) {
            LOG.error("the metrics of the members were not recorded", failure);
        }
        return null;
    }

    private MonitorReport report() {
        Map<String, double[]> values = new HashMap<>();
        MEASURES.forEach(measure -> values.computeIfAbsent(
                measure.selector().toString(), absent -> metrics.read(Selectors.reported(measure))));
        return new MonitorReport(
                Duration.ofNanos(scheduler.nanoTime() - started).toMillis(), values, load.get());
    }

    /** Collects and records the reports. A member that sends none has a gap in its figures. */
    private CompletableFuture<Void> collect(ClusterStatus status) {
        Map<String, byte[]> reports = new HashMap<>(Map.of(self, report().encode()));
        List<NodeConfig.Member> others = status.members().stream()
                .filter(view ->
                        Observation.isReachable(view) && !view.member().id().equals(self))
                .map(ClusterStatus.MemberView::member)
                .toList();
        return Responses.ofAll(others, Deadline.after(REPORT_TIMEOUT, scheduler), cluster::ask)
                .thenAcceptAsync(
                        found -> {
                            found.received().forEach((member, bytes) -> reports.put(member.id(), bytes));
                            record(status, decode(reports));
                        },
                        thread.executor());
    }

    private static Map<String, MonitorReport> decode(Map<String, byte[]> reports) {
        Map<String, MonitorReport> decoded = new HashMap<>();
        reports.forEach((id, bytes) -> {
            try {
                decoded.put(id, MonitorReport.decode(bytes));
            } catch (IOException e) {
                LOG.warn("this node cannot read the metrics of {}: {}", id, e.getMessage());
            }
        });
        return decoded;
    }

    private synchronized void record(ClusterStatus status, Map<String, MonitorReport> reports) {
        Observation now = observe(status);
        members.forEach((id, member) -> {
            MonitorReport report = reports.get(id);
            if (report != null) {
                member.add(report, now.nanoTime());
            }
        });
        history.addPoint(now);
        alerts.evaluate(now, history);
    }

    /** Evaluates the alerts against a fresh status and the last reports. The most severe comes first. */
    public synchronized List<Alert> alerts(ClusterStatus status) {
        return alerts.evaluate(observe(status), history);
    }

    private Observation observe(ClusterStatus status) {
        Map<String, MemberMetrics> current = new LinkedHashMap<>();
        for (MemberView view : status.members()) {
            MemberMetrics known = members.get(view.member().id());
            current.put(view.member().id(), known == null ? new MemberMetrics(MEASURES) : known);
        }
        members = current;
        Observation now = new Observation(now(), scheduler.nanoTime(), status, members);
        history.noteLeader(now);
        return now;
    }

    /**
     * The archive's status, from this node's gauges and the other members' last reports. Null if no archiver is known.
     */
    public synchronized @Nullable ArchiveStatus archive() {
        List<Gauges> all = new ArrayList<>();
        all.add(Gauges.of(
                gauge -> DoubleStream.of(metrics.read(gauge.selector())).sum()));
        members.forEach((id, member) -> {
            if (!id.equals(self)) {
                all.add(Gauges.of(gauge -> gauge.of(member, scheduler.nanoTime())));
            }
        });
        return ArchiveStatus.of(now(), all);
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** The part of the last hour that is after a time. */
    public synchronized Past past(Instant after) {
        Instant now = now();
        Instant oldest = now.minus(FigureHistory.LENGTH);
        Instant from = after.isAfter(oldest) ? after : oldest;
        return new Past(now, List.copyOf(members.keySet()), history.pointsAfter(from), history.leadersAfter(from));
    }

    /** This node's current load, followed by the last one that each other member has reported. */
    public synchronized List<Load> loads() {
        Instant now = now();
        List<Load> loads = new ArrayList<>(List.of(new Load(now, load.get())));
        members.forEach((id, member) -> {
            MonitorReport last = member.last();
            if (last != null && !id.equals(self)) {
                long age =
                        Duration.ofNanos(scheduler.nanoTime() - member.time()).toMillis();
                loads.add(new Load(now.minusMillis(age), last.load()));
            }
        });
        return loads;
    }

    @Override
    public void close() {
        thread.close();
    }
}
