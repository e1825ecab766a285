package io.trivet.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.http.Call;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.Transport;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import io.trivet.server.http.v1.InitHandler;
import io.trivet.server.raft.join.FormingOrder;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet init}: repeats the order to form a cluster, until there is one. */
@Command(
        name = "init",
        description = {
            "Forms a new, empty cluster of nodes that wait for it. Run it once, with the root token.",
            "It changes nothing in a cluster that exists."
        })
final class InitCommand extends ClusterCommand {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** Each order is a line in the audit log. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Members that run form their cluster within this time. Only longer waits are explained. */
    private static final Duration QUIET = Duration.ofSeconds(3);

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = FlagConverter.Timeout.class,
            description = "how long to wait for members that do not run yet; by default 1m")
    private Duration wait = Duration.ofMinutes(1);

    private boolean wasPending;

    @Override
    protected void run() throws ClusterException, ConfigException, InterruptedException, IOException {
        JsonNode response = new ObjectMapper().readTree(awaitCluster().body());
        String cluster = Text.line(response.path("cluster_id").asText());
        if (wasPending && response.path("formed").asBoolean()) {
            print("formed the cluster " + cluster + "; " + awaitLeader(cluster) + " leads");
        } else {
            print("the cluster " + cluster + " exists already; nothing was changed");
        }
    }

    private CallResult awaitCluster() throws ClusterException, ConfigException, InterruptedException, IOException {
        PollTimeout timeout = new PollTimeout(wait);
        PollTimeout quiet = new PollTimeout(QUIET);
        String reported = "";
        try (Transport transport = endpoints.transport(CALL_TIMEOUT)) {
            while (true) {
                CallResult result = transport.send(order()).join();
                if (result.status() == 200) {
                    return result;
                }
                wasPending |= result.status() == 202;
                String obstacle = Text.line(obstacle(result));
                if (result.status() != 202 && (!result.isTemporary() || result.cause() instanceof SSLException)) {
                    throw new ClusterException(obstacle);
                } else if (!timeout.pause(PAUSE)) {
                    throw new ClusterException("no cluster has formed in " + Durations.format(wait) + ": " + obstacle
                            + (wasPending
                                    ? ". The order holds for another " + Durations.format(FormingOrder.LIFETIME)
                                    : ""));
                } else if (!obstacle.equals(reported) && quiet.hasPassed()) {
                    reported = obstacle;
                    warn(obstacle);
                }
            }
        }
    }

    /** One node is enough, as it passes the order on. */
    private static Call order() {
        return new Call(Call.Kind.REPEATABLE_WRITE, "POST", InitHandler.PATH, CALL_TIMEOUT)
                .withoutTimeoutParameter()
                .untilOneGives(result -> !result.isTemporary());
    }

    private static String obstacle(CallResult result) throws IOException {
        if (result.status() == 202) {
            return new ObjectMapper().readTree(result.body()).path("detail").asText();
        }
        return result.status() == 0 ? ClientFailure.noResponse(result.silent()) : result.sentence();
    }

    /** Returns the leader once all members serve, so that the next command finds the cluster whole. */
    private String awaitLeader(String cluster) throws ClusterException, ConfigException, InterruptedException {
        PollTimeout timeout = new PollTimeout(Endpoints.ELECTION);
        try (TrivetClient client = endpoints.connect()) {
            do {
                String leader = leaderOfAll(client);
                if (leader != null) {
                    return leader;
                }
            } while (timeout.pause());
        }
        throw new ClusterException("formed the cluster " + cluster + ", but not all its members serve yet; look with "
                + Installation.command("status"));
    }

    private static @Nullable String leaderOfAll(TrivetClient client) {
        try {
            ClusterStatus status = client.status();
            return status.members().stream().allMatch(MemberProgress::responds) ? status.leader() : null;
        } catch (TrivetException e) { // the nodes are still starting
            return null;
        }
    }
}
