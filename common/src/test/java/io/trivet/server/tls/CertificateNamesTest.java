package io.trivet.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.NodeConfig.Address;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateNamesTest {
    private static final Duration VALID = Duration.ofDays(1);
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create("CA", VALID);

    @ParameterizedTest
    @CsvSource({
        "Node1,           other,           node1,     10.0.0.1,          true",
        "other,           node1,           NODE1,     10.0.0.1,          true",
        "other,           10.0.0.1,        node1,     10.0.0.1,          true",
        "10.0.0.1,        other,           node1,     10.0.0.1,          true",
        "other,           fd00:0:0::1,     node1,     [fd00::1],         true",
        "other,           One.Example.com, node1,     one.example.com,   true",
        "other,           *.example.com,   node1,     one.example.com,   true",
        "other,           *.example.com,   node1,     a.one.example.com, false",
        "other,           *.example.com,   node1,     example.com,       false",
        "other,           *.example.com,   a.example.com, 10.0.0.1,      false",
        "*.0.0.1,         other,           node1,     10.0.0.1,          false",
        "node11,          10.0.0.11,       node1,     10.0.0.1,          false",
        "other,           localhost,       node1,     localhost,         false",
        "other,           127.0.0.1,       node1,     127.0.0.1,         false",
        "other,           ::1,             node1,     [::1],             false",
        "other,           localhost,       LocalHost, 10.0.0.1,          false"
    })
    void when_aCertificateHasAnIdOrRaftHostBeyondLoopback_then_itIdentifiesTheMember(
            String commonName, String alternative, String id, String host, boolean expected) throws Exception {
        CertificateNames names = CertificateNames.of(
                AUTHORITY.issue(commonName, List.of(alternative), VALID).certificate());
        assertEquals(expected, names.identifies(id, Address.parse(host + ":7001")));
    }
}
