package io.trivet.torture.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultRunnerTest {

    @Test
    void when_aFaultWithoutOverlapLastsLongerThanPlanned_then_othersAreSkippedUntilItsEnd(@TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.layOut(directory, ClusterSpec.of("idle", 1));
                FaultRunner runner = FaultRunner.start(cluster, new FaultPlan(1, List.of()))) {
            Runnable other = () -> runner.strike(now(fault("other", injection -> {})));
            Fault alone = fault("alone", injection -> onAnotherThread(other));

            runner.strike(now(alone.withoutOverlap()));
            other.run();

            assertEquals(
                    List.of("other skipped", "alone struck", "other struck"),
                    runner.events().stream()
                            .map(event -> event.kind() + (event.skipped() ? " skipped" : " struck"))
                            .toList());
        }
    }

    private static void onAnotherThread(Runnable task) {
        CompletableFuture.runAsync(task, work -> new Thread(work).start()).join();
    }

    private static Fault fault(String name, Consumer<Injection> strike) {
        return Fault.of(name, strike, Variant.anyNode(0, 0));
    }

    private static FaultPlan.Planned now(Fault fault) {
        return new FaultPlan.Planned(
                Duration.ZERO, Duration.ZERO, fault, fault.variants().get(0), 1);
    }
}
