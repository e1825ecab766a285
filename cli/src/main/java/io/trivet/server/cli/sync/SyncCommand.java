package io.trivet.server.cli.sync;

import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.sync.MemberSync.Limit;
import io.trivet.server.cli.sync.MembershipGoal.Scope;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.Installation;
import io.trivet.server.config.MemberList;
import io.trivet.server.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet member sync}. */
@Command(
        name = "sync",
        description = {
            "Gives the cluster the voters and observers that --config lists. It waits for a leader, and then adds, promotes, demotes and removes one member at a time, and updates their http addresses. If it is interrupted, run it again.",
            "An observer that is listed as a voter needs --promote. Unlisted observers stay, unless --previous lists them or they are pods of the same StatefulSet."
        })
public final class SyncCommand extends ClusterCommand {

    private static final Duration WITHOUT_PROGRESS = Duration.ofMinutes(10);

    @Option(
            names = "--prepare",
            description =
                    "only adds new members as observers and demotes surplus voters, before their nodes start and stop")
    private boolean isPreparation;

    @Option(
            names = "--promote",
            description = "lets observers vote that --config lists as voters, as after --prepare or an interruption")
    private boolean promotes;

    @Option(
            names = "--previous",
            paramLabel = "FILE",
            description =
                    "the configuration that --config replaces; if it is missing or lists the same members, no request is sent")
    private @Nullable Path previous;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = FlagConverter.Wait.class,
            description = "how long to wait in all; by default until there has been no progress for 10m")
    private @Nullable Duration timeout;

    @Option(names = "--dry-run", description = "prints the steps, and changes nothing")
    private boolean isDryRun;

    @Override
    protected void run() throws ClusterException, ConfigException, InterruptedException {
        MembershipGoal goal = goal();
        if (previous != null && Files.notExists(previous)) {
            show("nothing to do: there is no " + previous);
        } else if (goal.isUnchanged()) {
            show("nothing to do: " + previous + " lists the same members");
        } else {
            try (LeaderClient leader = new LeaderClient(endpoints, goal)) {
                Limit limit =
                        new Limit(timeout == null ? WITHOUT_PROGRESS : timeout, timeout == null, Integer.MAX_VALUE);
                MemberSync sync = new MemberSync(leader, goal, limit, new Lines());
                report(isDryRun ? sync.plan() : sync.run());
            }
        }
    }

    private MembershipGoal goal() throws ConfigException {
        Path config = endpoints.areGiven() ? endpoints.config() : null;
        if (config == null) {
            throw misuse("name the configuration that lists the members with --config FILE");
        }
        String clusterId = ConfigLoader.clusterId(config);
        return new MembershipGoal(
                clusterId,
                MemberList.read(config),
                previous == null
                        ? MemberList.NOTHING
                        : new MemberList(ConfigLoader.legibleMembers(previous), ConfigLoader.observers(previous)),
                isPreparation ? Scope.PREPARATION : Scope.ALL,
                promotes);
    }

    private void report(SyncPlan plan) {
        plan.obstacle().ifPresent(reason -> show("would wait: " + reason));
        plan.steps().forEach(step -> show("would " + step));
        if (!isPreparation) {
            plan.otherObservers()
                    .forEach(observer -> show("the observer " + observer.id() + " stays; to remove it, run "
                            + Installation.command("member remove " + observer.id())));
        }
        if (plan.steps().isEmpty() && plan.obstacle().isEmpty()) {
            String voters = plan.status().members().stream()
                    .filter(member -> !member.observer())
                    .map(member -> member.id())
                    .collect(Collectors.joining(", "));
            show((isPreparation ? "prepared" : "in sync") + ": the voters are " + voters);
        }
    }

    private void show(String line) {
        print(Text.line(line));
    }

    private final class Lines implements MemberSync.Report {
        private boolean hasAdded;

        @Override
        public void begins(Step step) {
            hasAdded |= step.change() == Step.Change.ADD;
            show(step.toString());
        }

        @Override
        public void waits(String reason) {
            show("waiting: " + reason);
        }

        @Override
        public ClusterException stopped(String reason, boolean isTransient) {
            String again =
                    "; run the command again to continue" + (hasAdded && !isPreparation ? ", with --promote" : "");
            return new ClusterException("the members are not in sync: " + reason + (isTransient ? again : ""));
        }
    }
}
