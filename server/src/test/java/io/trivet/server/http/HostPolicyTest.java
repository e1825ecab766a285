package io.trivet.server.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.Settings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPolicyTest {
    private final List<Member> members = new ArrayList<>(List.of(
            Settings.member("a", "peer.example.org:7001", "a.example.org:8001"),
            Settings.member("b", "trivet-0.trivet-nodes:7001", "trivet-0.trivet-nodes.dev.svc.k8s.example.org:8080")));

    private HostPolicy policy(String allowed) throws ConfigException {
        return new HostPolicy(ConfigLoader.load(null, List.of("http.allowed_hosts=" + allowed)), () -> members);
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(
            strings = {
                "127.0.0.1",
                "203.0.113.7:8001",
                "[::1]",
                "[::ffff:10.0.0.1]:8001",
                "localhost:8080",
                "LOCALHOST.:8080",
                "app.localhost",
                "trivet",
                "project_trivet_1:8080",
                "host.docker.internal:8080",
                "ip-10-0-0-1.ec2.internal",
                "trivet.shop.svc",
                "trivet.shop.svc.cluster.local.:8080",
                "trivet.service.consul",
                "a.example.org:8001",
                "A.Example.ORG.",
                "peer.example.org",
                "trivet.dev:8080",
                "trivet-nodes.dev",
                "trivet-0.trivet-nodes.dev",
                "other.shop.svc.k8s.example.org",
                "KV.example.com:80",
                "x.y.example.net"
            })
    void when_noStrangerCanOwnTheName_then_itPasses(String host) throws ConfigException {
        assertTrue(policy("[kv.Example.com., .example.net]").allows(host));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "evil.example",
                "evil.example.:8080",
                "evil.example..",
                "EVIL.test:8080",
                "127.0.0.1.evil.example",
                "localhost.evil.example",
                "evil.notlocal",
                "x.svc.evil.example",
                "a.example.org.evil.example",
                "xa.example.org",
                "evil.dev",
                "sub.kv.example.com",
                "evilexample.net",
                "evil.4u"
            })
    void when_aStrangerMayOwnTheName_then_itIsRefused(String host) throws ConfigException {
        assertFalse(policy("[kv.example.com, .example.net]").allows(host));
        assertTrue(policy("*").allows(host));
    }

    @Test
    void when_aMemberIsAdded_then_itsNamePasses() throws ConfigException {
        HostPolicy policy = policy("[]");
        assertFalse(policy.allows("c.example.org:8001"));

        members.add(Settings.member("c", "10.0.0.3:7001", "c.example.org:8001"));
        assertTrue(policy.allows("c.example.org:8001"));
    }
}
