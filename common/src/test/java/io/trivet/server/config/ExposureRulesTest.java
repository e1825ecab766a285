package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Refusal;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node may do beyond loopback. */
class ExposureRulesTest {
    private static final Map<String, List<String>> WORDS = Map.of(
            "clients", List.of("http.listen=0.0.0.0:8080"),
            "peers", List.of("members[0].raft=10.0.0.1:9080"),
            "https", List.of("http.tls.certificate=a.crt", "http.tls.key=a.key"),
            "raft.tls", List.of("raft.tls.certificate=a.crt", "raft.tls.key=a.key", "raft.tls.ca=ca.crt"),
            "token", List.of("auth.root_token_file=token"));

    private static NodeConfig config(String words) throws ConfigException {
        return ConfigLoader.load(
                null,
                Stream.of(words.split(" "))
                        .flatMap(word -> WORDS.getOrDefault(word, List.of(word)).stream())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clients                                      | client port 0.0.0.0:8080 has no http.tls, and neither auth.root_token_file nor
            members[0].http=db1:8080                     | client port db1:8080 has no http.tls
            http.listen=[::]:8080 token                  | has no http.tls.
            clients https                                | has neither auth.root_token_file nor http.tls.client_ca.
            clients https token http.tls.optional=true   | has http.tls.optional, which accepts plaintext.
            clients https token peers                    | network: the Raft port 10.0.0.1:9080 has no raft.tls.
            raft.listen=0.0.0.0:9080                     | Raft port 0.0.0.0:9080 has no raft.tls.
            peers raft.tls raft.tls.optional=true        | has raft.tls.optional, which accepts plaintext.
            clients peers                                | client_ca; the Raft port
            """)
    void when_aListenerIsUnprotected_then_itIsRefused_unlessTheNetworkIsTrusted(String words, String gap)
            throws Exception {
        NodeConfig config = config(words);
        String message =
                assertThrows(Refusal.class, () -> ExposureRules.check(config)).getMessage();
        Stream.of(gap, "trivet setup", "trust_network: true")
                .forEach(part -> assertTrue(message.contains(part), message));
        ExposureRules.check(config(words + " trust_network=true"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http.probe_listen=0.0.0.0:8081",
                "clients https token",
                "clients https http.tls.client_ca=ca.crt",
                "peers raft.tls",
                "https http.tls.optional=true raft.tls raft.tls.optional=true",
                "peers raft.listen=127.0.0.1:9080"
            })
    void when_noListenerIsUnprotected_then_theNodeMayStart(String words) throws Exception {
        ExposureRules.check(config(words));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            127.0.0.1, true
            127.9.8.7, true
            [0:0:0:0:0:0:0:1], true
            [::ffff:127.0.0.1], true
            LocalHost, true
            node1.localhost, true
            0.0.0.0, false
            [::], false
            [1::1], false
            128.0.0.1, false
            127.0.0.1.example.org, false
            localhost.example.org, false
            notlocalhost, false
            """)
    void when_anAddressIsWritten_then_itsTextSaysWhetherItIsLoopback(String host, boolean isLoopback) {
        assertEquals(isLoopback, Address.parse(host + ":1").isLoopback());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            cluster.form=Auto, BY_THEMSELVES
            http.probe_listen=0.0.0.0:8081, BY_THEMSELVES
            clients, ON_ORDER
            raft.listen=0.0.0.0:9080, ON_ORDER
            peers raft.listen=127.0.0.1:9080, ON_ORDER
            members[0].http=db1:8080 http.listen=127.0.0.1:8080, ON_ORDER
            clients trust_network=true, ON_ORDER
            clients cluster.form=yes, BY_THEMSELVES
            cluster.form=false, NEVER
            """)
    void when_anyAddressIsBeyondLoopback_then_formingNeedsAnOrderByDefault(String words, FormingPolicy forming)
            throws Exception {
        assertEquals(forming, config(words).cluster().forming());
    }
}
