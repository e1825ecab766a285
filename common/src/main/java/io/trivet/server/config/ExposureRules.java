package io.trivet.server.config;

import io.trivet.server.config.NodeConfig.Tls;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule that a node does not listen unprotected on a network. It depends on the configuration alone, and not on the
 * data or on what names resolve to, so {@code server --check} has the same verdict as a start.
 */
public final class ExposureRules {
    private ExposureRules() {}

    /** @throws Refusal when a listener beyond loopback lacks protection, and the network is not trusted */
    public static void check(NodeConfig config) {
        List<String> gaps = config.trustsNetwork() ? List.of() : gaps(config);
        if (!gaps.isEmpty()) {
            throw Reason.CONFIGURATION.because("this node would be open to its network: " + String.join("; ", gaps)
                    + ". Add what is missing (" + Installation.file("docs/security.md") + "); for a new cluster, "
                    + Installation.command("setup") + " prepares all of it. Or set trust_network: true, if a service"
                    + " mesh or a private network keeps strangers out");
        }
    }

    private static List<String> gaps(NodeConfig config) {
        List<String> gaps = new ArrayList<>();
        NodeConfig.Http http = config.http();
        if (!http.listen().isLoopback()) {
            Tls tls = http.tls();
            List<String> lacks = new ArrayList<>(lackOfTls("http.tls", tls));
            if (!config.auth().isOn() && (tls == null || tls.authorities() == null)) {
                lacks.add("neither auth.root_token_file nor http.tls.client_ca");
            }
            addGap(gaps, "the client port " + http.listen(), lacks);
        }
        NodeConfig.Raft raft = config.raft();
        if (!raft.listen().isLoopback()) {
            addGap(gaps, "the Raft port " + raft.listen(), lackOfTls("raft.tls", raft.tls()));
        }
        return gaps;
    }

    private static List<String> lackOfTls(String section, @Nullable Tls tls) {
        if (tls == null) {
            return List.of("no " + section);
        }
        return tls.isOptional() ? List.of(section + ".optional, which accepts plaintext") : List.of();
    }

    private static void addGap(List<String> gaps, String port, List<String> lacks) {
        if (!lacks.isEmpty()) {
            gaps.add(port + " has " + String.join(", and ", lacks));
        }
    }
}
