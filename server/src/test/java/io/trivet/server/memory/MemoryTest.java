package io.trivet.server.memory;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.Sets;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.memory.Measurement.Case;
import io.trivet.server.memory.Measurement.Protocol;
import io.trivet.server.memory.Measurement.Scale;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** What a request retains is what the node has reserved for it. {@link Loads} has the requests. */
class MemoryTest {
    private static final Pattern CHOSEN = Pattern.compile(System.getProperty("trivet.loads", ""));

    @TempDir
    Path directory;

    @Test
    void when_routesAreCompared_then_eachHasALoad() throws Exception {
        try (EmbeddedCluster cluster = Meter.cluster(directory)) {
            Set<String> served = new NodeInsides(Meter.start(cluster)).routes();
            Set<String> known = Loads.all(new Contents.Accounts("", "")).stream()
                    .map(Load::route)
                    .collect(toCollection(TreeSet::new));

            assertEquals(Set.of(), Sets.difference(served, known), "routes that Loads lacks");
            assertEquals(Set.of(), Sets.difference(known, served), "loads without a route");
        }
    }

    /** Runs each large load over its first protocol, except those of the gateway, and the small ones together. */
    @Tag("gate:limits")
    @TestFactory
    Stream<DynamicTest> when_largeRequestsAreHeld_then_theirMemoryIsReserved() throws IOException {
        Scale few = new Scale(32, 6 << 20, 4 << 10, Duration.ofMillis(15));
        Scale many = new Scale(400, 6 << 20, 0, Duration.ofMillis(15));
        return measure(loads -> {
            List<Load> small = loads.stream()
                    .filter(load -> !load.isLarge() && !load.isWebSocket())
                    .toList();
            return Stream.concat(
                    loads.stream()
                            .filter(load ->
                                    !small.contains(load) && !load.route().startsWith("POST /v3/"))
                            .map(load -> new Case(load, Protocol.of(load).getFirst(), few)),
                    Stream.of(new Case(Load.mixed("small requests", small), Protocol.HTTP_2, many)));
        });
    }

    /** Runs each load alone, over each protocol, until the node has dropped what it keeps only for a moment. */
    @Tag("release:limits")
    @TestFactory
    Stream<DynamicTest> when_crowdsAreHeld_then_theirMemoryIsReserved() throws IOException {
        Scale scale = new Scale(128, 40 << 20, 0, FlowLimits.KEEP_PART.plusMillis(20));
        return measure(loads -> loads.stream()
                .flatMap(load -> Protocol.of(load).stream().map(protocol -> new Case(load, protocol, scale))));
    }

    private Stream<DynamicTest> measure(Function<List<Load>, Stream<Case>> cases) throws IOException {
        MeasuredNode node = new MeasuredNode(directory);
        try {
            List<Load> loads = Loads.all(Contents.fill(node.endpoint));
            Measurement measurement = new Measurement(node);
            return cases.apply(loads)
                    .filter(one -> CHOSEN.matcher(one.toString()).find())
                    .takeWhile(one -> node.isAlive())
                    .map(one -> dynamicTest(one.toString(), () -> assertEquals(List.of(), measurement.faults(one))))
                    .onClose(node::close);
        } catch (Throwable e) {
            node.close();
            throw e;
        }
    }
}
