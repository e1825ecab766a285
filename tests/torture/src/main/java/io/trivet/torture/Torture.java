package io.trivet.torture;

import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.options.UsageException;
import io.trivet.torture.takeover.TakeoverOptions;
import io.trivet.torture.takeover.TakeoverRun;
import java.io.IOException;
import java.util.List;

/** {@code bin/torture}. */
public final class Torture {

    private static final String HELP = """
            Usage: bin/torture [OPTION…]           injects faults into its own cluster under load and checks every response
                   bin/torture check HISTORY       checks a recorded history
                   bin/torture takeover [OPTION…]  loses a site under load, lets the other take over, and checks what is lost

              --seconds N     how long the load and the faults last; 60 by default
              --seed N        of the faults and the operations; random and printed by default
              --nodes N       how many nodes; 3 by default
              --observers N   how many of them never vote; 0 by default. The first of these loses a tenth of its packets
              --clients N     how many clients, each with one request at a time; 8 by default
              --faults A,B…   the kinds of faults, or none; all of them by default:
                              KINDS
              --at-once N     how many faults may overlap, 1 or 2; 2 by default
              --tls           the nodes use TLS, for peers and clients
              --tokens        the nodes require tokens
              --etcd          half of the clients use etcd's API, on the same keys
              --everything    all of these three, one observer more, etcd's compaction, member changes and restarts in a quiet
                              moment. The run fails unless it has used each
              --after WHAT    the same after a restore or a takeover
              --upgrade-from DIR  the same after a rolling upgrade under load; DIR is a built checkout of an earlier release
              --hold-level    with --upgrade-from: the cluster keeps that release's level until the faults are over
              --report DIR    where the history, report.html and the nodes' directories go; data/torture/seed-N by default

            takeover runs with tokens. The surviving nodes join just before the loss, and the lost ones return one by one.
            It has --seconds (20 by default), --seed and --report, and:
              --one-site      two of three voters are lost, instead of three voters with three observers 20 ms away
              --kills N       how often the command and surviving nodes are killed during the takeover; 0 by default
              --loss N        how many seconds of acknowledged writes may be lost; 1 by default

            Exit code: 0 all checks passed, 1 a violation was found, 2 it could not run.
            """;

    private Torture() {}

    /** Runs a command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(HELP.replace("KINDS", String.join(",", FaultChoice.names())));
            return CheckCommand.CORRECT;
        }
        try {
            if (!arguments.isEmpty() && arguments.get(0).equals("check")) {
                return CheckCommand.run(arguments.subList(1, arguments.size()), System.out, System.err);
            }
            if (!arguments.isEmpty() && arguments.get(0).equals("takeover")) {
                boolean holds = TakeoverRun.run(TakeoverOptions.parse(arguments.subList(1, arguments.size())));
                return holds ? CheckCommand.CORRECT : CheckCommand.VIOLATION;
            }
            TortureResult result = new TortureRun(TortureOptions.parse(arguments, FaultChoice.names())).run();
            return result.holds() ? CheckCommand.CORRECT : CheckCommand.VIOLATION;
        } catch (UsageException e) {
            return failed(e.getMessage() + "; see bin/torture --help");
        } catch (IOException | RuntimeException e) {
            return failed("it could not run: " + e.getMessage());
        } catch (InterruptedException e) {
            return failed("interrupted");
        } catch (OutOfMemoryError e) {
            return failed("out of memory; TRIVET_TORTURE_OPTS=-Xmx8g gives it more");
        }
    }

    private static int failed(String why) {
        System.err.println("torture: " + why);
        return CheckCommand.CANNOT_RUN;
    }
}
