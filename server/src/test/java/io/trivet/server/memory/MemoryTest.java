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

    /** The large loads that are slow, or much like others. */
    private static final Pattern ONLY_FOR_RELEASES = Pattern.compile(
            "^POST /v3/.*,|^WS .*many|RangeStream,|^PUT /set|^GET /v1/locks,|parameter names|sorted|txn, long [kv]|Txn, long keys");

    private static final Duration BRIEFLY = Duration.ofMillis(15);
    private static final Scale SINGLE = new Scale(1, 0, 0, BRIEFLY);
    private static final Scale USUAL = new Scale(32, 6 << 20, 4 << 10, BRIEFLY);

    @TempDir
    Path directory;

    @Test
    void when_routesAreCompared_then_eachHasALoad() throws Exception {
        try (EmbeddedCluster cluster = Meter.cluster(directory)) {
            Set<String> served = new NodeInsides(Meter.start(cluster, List.of())).routes();
            Set<String> known = Loads.all(new Contents.Accounts("", "")).stream()
                    .map(Load::route)
                    .collect(toCollection(TreeSet::new));

            assertEquals(Set.of(), Sets.difference(served, known), "routes that Loads lacks");
            assertEquals(Set.of(), Sets.difference(known, served), "loads without a route");
        }
    }

    /** Runs the large loads over their first protocol, and the small ones together. Those also run with TLS. */
    @Tag("gate:limits")
    @TestFactory
    Stream<DynamicTest> when_largeRequestsAreHeld_then_theirMemoryIsReserved() throws Exception {
        return measure(loads -> Stream.concat(
                loads.stream()
                        .filter(load ->
                                !ONLY_FOR_RELEASES.matcher(load.toString()).find())
                        .map(load -> new Case(load, Protocol.of(load).getFirst(), load.isLarge() ? USUAL : SINGLE)),
                Stream.of(together(loads, Protocol.HTTP_1).encrypted(), together(loads, Protocol.HTTP_2))));
    }

    /** Runs the large loads over their last protocol: HTTP/1 leaves most in TLS, as it waits by not reading. */
    @Tag("release:limits")
    @TestFactory
    Stream<DynamicTest> when_requestsAreEncrypted_then_theirMemoryIsReserved() throws Exception {
        return measure(loads -> Stream.concat(
                        loads.stream()
                                .filter(Load::isLarge)
                                .map(load -> new Case(load, Protocol.of(load).getLast(), USUAL)),
                        Stream.of(together(loads, Protocol.HTTP_2)))
                .map(Case::encrypted));
    }

    /** Runs all loads over each protocol, and waits until the node has dropped what it keeps only for a moment. */
    @Tag("release:limits")
    @TestFactory
    Stream<DynamicTest> when_requestsAreHeldLonger_then_theirMemoryIsReserved() throws Exception {
        Scale scale = new Scale(48, 12 << 20, 4 << 10, FlowLimits.KEEP_PART.plus(BRIEFLY));
        return measure(loads -> Stream.concat(
                loads.stream()
                        .flatMap(load -> Protocol.of(load).stream()
                                .map(protocol -> new Case(
                                        load, protocol, load.isLarge() || load.isWebSocket() ? scale : SINGLE))),
                Stream.of(together(loads, Protocol.HTTP_1))));
    }

    /** A few small requests would retain less than the heap varies. */
    private static Case together(List<Load> loads, Protocol protocol) {
        List<Load> small = loads.stream()
                .filter(load -> !load.isLarge() && Protocol.of(load).contains(protocol))
                .toList();
        return new Case(Load.mixed("small requests", small), protocol, new Scale(400, 6 << 20, 0, BRIEFLY));
    }

    private Stream<DynamicTest> measure(Function<List<Load>, Stream<Case>> cases) throws Exception {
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
