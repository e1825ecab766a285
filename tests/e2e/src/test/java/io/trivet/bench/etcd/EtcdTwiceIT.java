package io.trivet.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.trivet.testing.Rounds;
import io.trivet.torture.workload.Seed;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests the comparison: two etcds do not differ, unless one of them is made to lie. */
@Tag("release:etcd")
@Tag("once")
class EtcdTwiceIT {

    private static final int LIES = Rounds.count(10);

    @AutoClose
    private static Systems systems;

    private static Api second;
    private static Comparison comparison;

    @BeforeAll
    static void start() {
        systems = new Systems();
        second = systems.etcd("etcd-two");
        comparison = new Comparison(systems.etcd("etcd-one"), second, List.of(KnownDifference.COMPACTED_DELETION));
    }

    @TestFactory
    Stream<DynamicTest> scripts() {
        return Systems.tests(comparison);
    }

    @Test
    void when_callsAreRandom_then_answersAreEqual() {
        Random random = Seed.announce("EtcdTwiceIT").stream(1);
        Systems.random(comparison, new RandomCalls(random), 2);
    }

    @Test
    void when_oneValueOfAnAnswerIsWrong_then_itIsFound() {
        Random random = Seed.announce("EtcdTwiceIT", 1).stream(2);
        List<Script> scripts = Systems.scripts().stream()
                .filter(script -> !script.name().matches(KnownDifference.COMPACTED_DELETION.script()))
                .toList();
        int told = 0;
        while (told < LIES) {
            Script script = scripts.get(random.nextInt(scripts.size()));
            Lie lie = new Lie(random, random.nextInt(script.steps().size()));
            second.received(lie);
            String differences = comparison.run(script);
            second.received(UnaryOperator.identity());
            if (lie.told().isEmpty()) {
                assertEquals("", differences);
            } else {
                told++;
                assertNotEquals("", differences, () -> script.name() + ": " + lie.told());
            }
        }
    }
}
