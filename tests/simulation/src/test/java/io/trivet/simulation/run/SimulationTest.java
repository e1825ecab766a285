package io.trivet.simulation.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.service.ReadOptions;
import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.engine.Trace;
import io.trivet.simulation.raft.RaftFiles;
import io.trivet.simulation.scenario.Faults;
import io.trivet.simulation.scenario.Scenarios;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.testing.Rounds;
import io.trivet.torture.workload.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {
    /** The same ones each time, so that a first build passes. */
    private static final int SEEDS = 15;

    /** Other ones for each commit. */
    private static final int MORE_SEEDS = 100;

    private static final int MEMBER_SEEDS = 30;

    @AutoClose
    private final Simulation simulation = new Simulation(Scenarios.ALL);

    @Test
    void when_clustersHaveFaults_then_everyCheckHolds() {
        run(1, Rounds.count(SEEDS));
    }

    @Test
    @Tag("gate")
    void when_moreClustersHaveFaults_then_everyCheckHolds() {
        long first = Seed.ofCommit("SimulationTest").value();
        run(first, first + Rounds.count(MORE_SEEDS) - 1);
    }

    private void run(long first, long last) {
        for (long seed = first; seed <= last; seed++) {
            assertEquals(
                    List.of(),
                    simulation.run(seed, simulation.steps(seed), Trace.NONE),
                    "bin/simulate --seed " + seed + " plays it again");
        }
    }

    @Test
    @Tag("gate")
    void when_volumesAreLostAndTheClusterScales_then_everyCheckHolds() {
        Set<String> expected = new HashSet<>(Set.of("lets n", "joins as", "moves its data aside", "loses its name"));
        long first = Seed.ofCommit("SimulationTest").value();
        try (Simulation members = new Simulation(Scenarios.MEMBERS, true)) {
            for (long seed = first; seed < first + Rounds.count(MEMBER_SEEDS); seed++) {
                assertEquals(
                        List.of(),
                        members.run(
                                seed, members.steps(seed), (nanos, who, what) -> expected.removeIf(what::startsWith)),
                        "bin/simulate --members --seed " + seed + " plays it again");
            }
        }
        assertEquals(Set.of(), expected);
    }

    @Test
    void when_theLeadersNameLeadsToAnEmptyNode_then_anotherLeads_andTheNodeRejoinsBesideTheOldProcess() {
        afterFaultOfLeader(Cluster::orphan, (run, former) -> {
            assertTrue(Objects.requireNonNull(run.cluster().machine(former).members())
                    .current()
                    .removed()
                    .contains(run.cluster().orphanedInstance()));
            run.cluster().killOrphan();
        });
    }

    @Test
    void when_noMemberCanConnectToTheLeader_then_anotherLeads() {
        afterFaultOfLeader((cluster, leader) -> cluster.block(leader, true), (run, former) -> {
            Integer leader = run.cluster().leader();
            assertTrue(leader != null && !leader.equals(former), "the leader is " + leader);
        });
    }

    /** Each check runs six election timeouts after the fault, while that lasts. */
    private static void afterFaultOfLeader(BiConsumer<Cluster, Integer> fault, BiConsumer<Run, Integer> check) {
        Scenario scenario = (run, random) -> {
            run.loop().runUntil(run.now() + Duration.ofSeconds(1).toNanos());
            Integer leader = Objects.requireNonNull(run.cluster().leader());
            fault.accept(run.cluster(), leader);
            run.loop().runUntil(run.now() + Duration.ofSeconds(6).toNanos());
            check.accept(run, leader);
        };
        try (Simulation one = new Simulation(List.of(new Simulation.Part(1, () -> scenario)), true)) {
            for (long seed = 1; seed <= 5; seed++) {
                assertEquals(List.of(), one.run(seed, one.steps(seed).subList(0, 1), Trace.NONE));
            }
        }
    }

    /** Or the faults of files would prove nothing. */
    @Test
    void when_filesAreLostOrCorrupt_then_nodesRepairThemselves_orRefuseToStart() {
        Set<String> expected = new HashSet<>(
                Set.of("has repaired itself", "waits for the voters", "refuses to start: LOST_DIRECTORY"));
        Stream.of(RaftFiles.Fault.values()).forEach(fault -> expected.add("has a fault of its files: " + fault));
        try (Simulation faults = new Simulation(
                List.of(new Simulation.Part(1, Faults::new), new Simulation.Part(20, () -> (run, random) -> {})))) {
            for (long seed = 1; seed <= 1_000 && !expected.isEmpty(); seed++) {
                assertEquals(
                        List.of(),
                        faults.run(
                                seed, faults.steps(seed), (nanos, who, what) -> expected.removeIf(what::startsWith)));
            }
        }
        assertEquals(Set.of(), expected);
    }

    /** Also after other runs, which leave their stores behind. */
    @Test
    void when_aSeedIsRunAgain_then_itsTraceIsTheSame() {
        for (long seed = 1; seed <= 3; seed++) {
            List<String> first = trace(seed);
            trace(seed + 10);
            assertFalse(first.isEmpty());
            assertEquals(first, trace(seed));
        }
    }

    @Test
    void when_aViolationHasBytes_then_itsTextIsTheSameEachTime() {
        Scenario wrong = new Scenario() {
            @Override
            public void step(Run run, Random random) {
                run.complain("wrong: " + List.of(new byte[1]));
            }

            @Override
            public List<String> check(Run run) {
                return List.of("wrong at the end: " + List.of(new byte[1]));
            }
        };
        try (Simulation failing = new Simulation(List.of(new Simulation.Part(1, () -> wrong)))) {
            List<String> lines = new ArrayList<>();
            List<String> violations =
                    failing.run(1, failing.steps(1).subList(0, 1), (nanos, who, what) -> lines.add(what));
            assertEquals(List.of("wrong: [bytes]", "wrong at the end: [bytes]"), violations);
            lines.retainAll(violations);
            assertEquals(violations, lines);
        }
    }

    @Test
    void when_aCallIsAnswered_then_theTraceHasTheAnswer() {
        byte[] key = {'k'};
        Command put = new Command.Put(key, new byte[] {'v'}, "", Condition.ALWAYS);
        ReadOptions options = ReadOptions.linearizable(Duration.ofSeconds(1));
        Scenario load = (run, random) -> run.once("put", 0, put, null)
                .thenRun(() -> run.call("get", 0, at -> at.reads().read(key, options, at.client())));
        try (Simulation simple = new Simulation(List.of(new Simulation.Part(1, () -> load)))) {
            List<String> lines = new ArrayList<>();
            simple.run(1, simple.steps(1).subList(0, 1), (nanos, who, what) -> lines.add(what));
            lines.removeIf(line -> !line.startsWith("is answered"));
            assertEquals(List.of("is answered at revision 2: Written", "is answered at revision 2: v"), lines);
        }
    }

    private List<String> trace(long seed) {
        List<String> lines = new ArrayList<>();
        simulation.run(seed, simulation.steps(seed), (nanos, who, what) -> lines.add(nanos + " " + who + " " + what));
        return lines;
    }
}
