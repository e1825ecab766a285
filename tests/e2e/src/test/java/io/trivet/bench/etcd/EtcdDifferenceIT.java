package io.trivet.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import io.trivet.testing.Rounds;
import io.trivet.torture.workload.Seed;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster answers as etcd does, but for {@link KnownDifference#ALL}. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EtcdDifferenceIT {

    /** The comparisons come first: they want systems that never had users, and count their revisions alike. */
    private static final int LAST = Integer.MAX_VALUE;

    @AutoClose
    private static Systems systems;

    private static Map<String, Api> apis;
    private static Comparison comparison;

    @BeforeAll
    static void start() {
        systems = new Systems();
        apis = Map.of("etcd", systems.etcd("etcd"), "trivet", systems.trivet(3));
        comparison = new Comparison(apis.get("etcd"), apis.get("trivet"), KnownDifference.ALL);
    }

    @TestFactory
    @Tag("gate:etcd")
    Stream<DynamicTest> scripts() {
        return Systems.tests(comparison);
    }

    @Test
    @Tag("gate:etcd")
    void when_theQuorumIsLost_then_theSameCallsAreServed() {
        CompletableFuture<Map<String, String>> etcd =
                CompletableFuture.supplyAsync(Systems::etcdWithoutQuorum, task -> new Thread(task).start());
        Map<String, String> actual = Systems.trivetWithoutQuorum();
        Map<String, String> expected = etcd.join();
        expected.put(WithoutQuorum.LINEARIZABLE_MEMBERS, WithoutQuorum.REFUSED);
        expected.put(WithoutQuorum.ONLY_COMPARISONS, WithoutQuorum.REFUSED);

        assertEquals(Map.of(), Maps.difference(expected, actual).entriesDiffering());
    }

    @ParameterizedTest
    @Tag("release:etcd")
    @Order(LAST)
    @ValueSource(strings = {"etcd", "trivet"})
    void when_aClientHasThousandsOfWatches_then_allWork(String system) {
        with(system, Neighbours::watchMuch);
    }

    @ParameterizedTest
    @Tag("release:etcd")
    @Order(LAST)
    @ValueSource(strings = {"etcd", "trivet"})
    void when_theClientOfALargeDeletionLeaves_then_theOldRecordsGo(String system) {
        with(system, clients -> clients.leaveADeletion("large"));
    }

    @ParameterizedTest
    @Tag("release:etcd")
    @Order(LAST)
    @ValueSource(strings = {"etcd", "trivet"})
    void when_usersAndRolesChange_then_otherClientsGoOn(String system) {
        with(system, Neighbours::shareUsers);
    }

    private static void with(String system, Consumer<Neighbours> check) {
        try (Neighbours neighbours = new Neighbours(apis.get(system).nodes())) {
            check.accept(neighbours);
        }
    }

    @Test
    @Tag("gate:etcd")
    void when_callsAreRandom_then_answersAreEqual() {
        RandomCalls calls = new RandomCalls(Seed.announce("EtcdDifferenceIT").stream(1));
        Systems.random(comparison, calls, Rounds.count(5));
    }
}
