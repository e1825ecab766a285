package io.trivet.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The meters of one node. Names have dots here, which Prometheus's do not: the timer {@code trivet.read.stage} becomes
 * {@code trivet_read_stage_seconds}. Labels are pairs of name and value. The class that creates a meter keeps a reference to
 * it. Thread-safe.
 */
public final class Metrics implements AutoCloseable {
    private static final Duration[] BUCKETS = {
        Duration.ofNanos(5_000),
        Duration.ofNanos(10_000),
        Duration.ofNanos(25_000),
        Duration.ofNanos(50_000),
        Duration.ofNanos(100_000),
        Duration.ofNanos(250_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofNanos(2_500_000),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofMillis(2500),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10)
    };

    /** The buckets of etcd's disk histograms: 1 ms, doubled 13 times. */
    private static final Duration[] ETCDS_BUCKETS =
            IntStream.range(0, 14).mapToObj(i -> Duration.ofMillis(1L << i)).toArray(Duration[]::new);

    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String RESIDENT = "VmRSS:";

    /** Micrometer's names for these break Prometheus's rules for names ({@code promtool check metrics}). */
    private static final Set<String> MISNAMED = Set.of("process.cpu.time", "system.cpu.count");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private volatile PrefixMeters prefixMeters = (scrape, isReadable) -> {};

    /** The meters whose labels have prefixes of keys. They are created for each scrape, as its client may not see all. */
    public interface PrefixMeters {
        /** @param isReadable whether the client may read all keys with a prefix */
        void addTo(Metrics scrape, Predicate<byte[]> isReadable);
    }

    public void setPrefixMeters(PrefixMeters meters) {
        prefixMeters = meters;
    }

    /** Adds metrics of the process and the JVM. */
    public void addProcess(String version, String clusterId) {
        registry.config().meterFilter(MeterFilter.deny(id -> MISNAMED.contains(id.getName())));
        count(
                "process.cpu.seconds",
                "CPU time that the process has used",
                ProcessHandle.current(),
                process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9);
        gauge("system.cpus", "Processors that the JVM may use", Runtime.getRuntime(), Runtime::availableProcessors);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        collections.bindTo(registry);
        addStandardNames();
        gauge(
                "trivet.build.info",
                "Always 1; the labels are the version of this software and the ID of the cluster",
                1,
                one -> one,
                "version",
                version,
                "cluster_id",
                clusterId);
    }

    /** Adds the process metrics of Prometheus's own libraries that Micrometer lacks, or names differently. */
    private void addStandardNames() {
        if (Files.isReadable(STATUS)) {
            gauge("process.resident.memory.bytes", "Memory that the process has in RAM", STATUS, Metrics::resident);
        }
        alias("process.open.fds", "Open files and sockets", "process.files.open");
        alias("process.max.fds", "The limit of open files and sockets", "process.files.max");
    }

    private void alias(String name, String description, String ofGauge) {
        Gauge gauge = registry.find(ofGauge).gauge();
        if (gauge != null) {
            gauge(name, description, gauge, Gauge::value);
        }
    }

    /** The resident memory in bytes; NaN when Linux does not report it. */
    private static double resident(Path status) {
        try {
            return Files.readAllLines(status, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith(RESIDENT))
                    .mapToDouble(line -> 1024.0 * Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** A histogram of durations with the buckets that etcd has for its disk. */
    public Timer etcdsDiskTimer(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(ETCDS_BUCKETS)
                .register(registry);
    }

    /** A histogram of durations. */
    public Timer timer(String name, String description, String... labels) {
        return Timer.builder(name)
                .description(description)
                .tags(labels)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    /** The count and the sum of sizes. */
    public DistributionSummary sizes(String name, String description, String... labels) {
        return DistributionSummary.builder(name)
                .description(description)
                .tags(labels)
                .register(registry);
    }

    /** A number that only grows, until a restart. */
    public Counter counter(String name, String description, String... labels) {
        return Counter.builder(name).description(description).tags(labels).register(registry);
    }

    /**
     * A number that is read at each scrape, on the thread of the scrape.
     *
     * @param of the meter keeps a reference to it
     */
    public <T> void gauge(String name, String description, T of, ToDoubleFunction<T> value, String... labels) {
        Gauge.builder(name, of, value)
                .description(description)
                .tags(labels)
                .strongReference(true)
                .register(registry);
    }

    /** Removes the gauge with these labels. */
    public void remove(String name, String... labels) {
        registry.find(name).tags(labels).gauges().forEach(registry::remove);
    }

    /**
     * A number that only grows, and is read as by {@link #gauge}.
     *
     * @param of the caller must keep a reference to it
     */
    public <T> void count(String name, String description, T of, ToDoubleFunction<T> value, String... labels) {
        FunctionCounter.builder(name, of, value)
                .description(description)
                .tags(labels)
                .register(registry);
    }

    /**
     * Reads the meters that a selector chooses, and adds them up. It may block as a scrape does.
     *
     * @return one number for gauges and counters. For histograms of {@link #timer} the count up to each bucket's limit, and then the
     *     whole count. Nothing if there is no such meter
     */
    public double[] read(Selector selector) {
        double[] sum = {};
        for (Meter meter : registry.find(selector.name()).meters()) {
            if (selector.matches(
                    label -> Objects.requireNonNullElse(meter.getId().getTag(label), ""))) {
                double[] values = values(meter);
                sum = Arrays.copyOf(sum, values.length);
                for (int i = 0; i < values.length; i++) {
                    sum[i] += values[i];
                }
            }
        }
        return sum;
    }

    private static double[] values(Meter meter) {
        if (!(meter instanceof Timer timer)) {
            return new double[] {meter.measure().iterator().next().getValue()};
        }
        HistogramSnapshot snapshot = timer.takeSnapshot();
        CountAtBucket[] buckets = snapshot.histogramCounts();
        double[] counts = new double[buckets.length + 1];
        Arrays.setAll(counts, i -> buckets[Math.min(i, buckets.length - 1)].count());
        // A bucket may have an event that the count lacks yet, which would look like a very slow one in the next
        // interval.
        counts[buckets.length] = Math.max(counts[buckets.length], (double) snapshot.count());
        return counts;
    }

    /**
     * Estimates a quantile in seconds as Prometheus does, as if durations were spread evenly within a bucket.
     *
     * @param counts the bucket counts of a histogram, as {@link #read} returns them
     * @return NaN if it has no events
     */
    public static double quantile(double share, double[] counts) {
        if (counts.length != BUCKETS.length + 1 || counts[BUCKETS.length] == 0) {
            return Double.NaN;
        }
        double rank = share * counts[BUCKETS.length];
        double lower = 0;
        double below = 0;
        for (int i = 0; i < BUCKETS.length; i++) {
            double upper = BUCKETS[i].toNanos() / 1e9;
            if (counts[i] >= rank) {
                return lower + (upper - lower) * (rank - below) / (counts[i] - below);
            }
            lower = upper;
            below = counts[i];
        }
        return lower;
    }

    /** Like {@link #scrape()}, followed by the {@link PrefixMeters} of the readable prefixes. */
    public String scrape(Predicate<byte[]> isReadable) {
        try (Metrics ofPrefixes = new Metrics()) {
            prefixMeters.addTo(ofPrefixes, isReadable);
            return scrape() + ofPrefixes.scrape();
        }
    }

    /** The metrics that name no keys, in the text format of Prometheus, version 0.0.4. Takes some milliseconds. */
    public String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
