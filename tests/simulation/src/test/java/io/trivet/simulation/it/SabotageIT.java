package io.trivet.simulation.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulation notices services that are wrong. */
@Tag("release:torture")
@Tag("once")
class SabotageIT {
    private static final int VIOLATION = 1;
    private static final int FAILING_RUNS = 5;
    private static final Pattern FAILED_SEED = Pattern.compile("fails; --seed ([0-9]+) plays it again");
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT) // a simulation has one thread
    @CsvSource(delimiter = ';', textBlock = """
            any-token;              succeeded under lock/.* had lost
            departed-holders;       a lock stays held whose client has left
            extended-leases;        was still there .* after its time
            fast-clock;             ended [0-9]+ ms early
            forgetful-nodes;        older than the revision .* that was asked for
            forgotten-outcomes;     was answered .*, and again
            list-mixes-revisions;   a list is wrong
            lost-events;            was not told of revision
            old-leader-reads;       a linearizable read misses|does not reflect what was answered before
            read-joins-round;       a linearizable read misses|does not reflect what was answered before|stale answer
            reads-without-barrier;  does not reflect what was answered before
            sent-twice;             nobody has written .* as told
            transaction-in-halves;  told revision .*, but it was
            unknown-as-not-applied; nobody has written .* as told
            unnoticed-loss;         a committed entry was lost
            unrenewed-leases;       a lease of .* after a leader began
            votes-too-early;        a committed entry was lost
            """)
    void when_theServicesAreSabotaged_then_theCheckForItFindsIt(String sabotage, String violation) {
        assertFound(sabotage, violation);
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @CsvSource(delimiter = ';', textBlock = """
                    admitted-early; a newcomer is admitted while its address has a vote
                    late-vote;      a member gets a vote after the entry that takes it away
                    no-fence;       two instances vote as
                    removed-voter;  two instances vote as
                    """)
    void when_aChangeOfMembersIsSabotaged_then_theCheckForItFindsIt(String sabotage, String violation) {
        assertFound(sabotage, violation, "--members");
    }

    private static void assertFound(String sabotage, String violation, String... options) {
        Pattern wanted = Pattern.compile(violation);
        StringBuilder found = new StringBuilder();
        long from = 1;
        // The simulation stops at the first run that fails, where another check may have been quicker.
        for (int i = 0; i < FAILING_RUNS && !wanted.matcher(found).find(); i++) {
            List<String> arguments = new ArrayList<>(List.of("--simulate", sabotage, "--from", Long.toString(from)));
            arguments.addAll(List.of(options));
            Tool simulation = Tool.project(LIMIT, "tests/torture/sabotage", arguments.toArray(String[]::new));
            Matcher failed = FAILED_SEED.matcher(simulation.output());
            assertTrue(simulation.exitCode() == VIOLATION && failed.find(), simulation::toString);
            from = Long.parseLong(failed.group(1)) + 1;
            found.append(simulation.output());
        }
        assertTrue(wanted.matcher(found).find(), () -> "only other checks have failed:\n" + found);
    }
}
