package io.trivet.server.cli;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.cli.options.BaseCommand;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.client.ClientFailure;
import io.trivet.server.client.ClusterException;
import io.trivet.server.config.ConfigException;
import io.trivet.server.failure.ExitCode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code trivet leader}: shows the leader, or changes it. */
@Command(name = "leader", description = "Transfers leadership to a member. Without NODE, prints the leader.")
final class LeaderCommand extends BaseCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "the name of the new leader")
    private @Nullable String node;

    @Mixin
    private final Endpoints endpoints = new Endpoints();

    @Override
    public Integer call() throws ClusterException, ConfigException, InterruptedException {
        PrintWriter out = out();
        try (TrivetClient client = endpoints.connect()) {
            String leader = client.status().leader();
            if (node != null) {
                out.println(node.equals(leader) ? node + " leads already" : moved(client, leader, node));
            } else if (leader != null) {
                out.println(leader);
            } else {
                throw new ClusterException("the cluster has no leader");
            }
        }
        out.flush();
        return ExitCode.OK.code();
    }

    private static String moved(TrivetClient client, @Nullable String before, String to)
            throws ClusterException, InterruptedException {
        try {
            client.transferLeadership(to);
        } catch (TrivetException e) {
            if (!(e instanceof OutcomeUnknownException)) { // which the cluster can tell
                throw new ClusterException(to + " does not lead: " + ClientFailure.detail(e));
            }
        }
        String now = successor(client, before);
        if (to.equals(now)) {
            return to + " leads now" + (before == null ? "" : ", and " + before + " follows");
        }
        throw new ClusterException(
                now == null
                        ? "it is not known whether " + to + " leads; look with bin/trivet status"
                        : now + " leads now, and not " + to);
    }

    /**
     * The leader after another one led. Not every node knows it at once. Null when it is still not known after some
     * time.
     */
    private static @Nullable String successor(TrivetClient client, @Nullable String before)
            throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < end) {
            String leader = client.status().leader();
            if (leader != null && !leader.equals(before)) {
                return leader;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return null;
    }
}
