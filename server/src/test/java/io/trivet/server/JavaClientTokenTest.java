package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Keys;
import io.trivet.client.Lock;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.LockList;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's calls about tokens. */
class JavaClientTokenTest {
    private static final String ROOT = "root-token-of-the-tests";
    private static final List<Permission> ALLOWED = List.of(
            Permission.writePrefix("billing/"),
            Permission.readKey(Keys.of(new byte[] {(byte) 0xFF})),
            Permission.backup(),
            Permission.operate());

    @TempDir
    private Path folder;

    private static TrivetClient client(TestNode node, String token) {
        return TrivetClient.builder("http://127.0.0.1:" + node.port())
                .token(token)
                .build();
    }

    private static void assertRefused(String code, Runnable call) {
        assertEquals(code, assertThrows(TrivetException.class, call::run).code());
    }

    @Test
    @Tag("gate")
    void when_aTokenIsMade_then_itAllowsWhatWasSaid_untilItIsDeleted() throws Exception {
        try (TestNode node = new TestNode(folder, "auth.root_token=" + ROOT)) {
            node.awaitReady();
            try (TrivetClient root = client(node, ROOT)) {
                assertEquals(List.of(Permission.admin()), root.ownToken().allow());
                Token.Created made =
                        root.createToken("billing", Duration.ofHours(1), ALLOWED.toArray(new Permission[0]));
                assertFalse(made.toString().contains(made.secret()));
                Token token = root.token(made.id()).orElseThrow();
                assertEquals("billing", token.name());
                assertEquals(ALLOWED, token.allow());
                assertTrue(token.ttl().compareTo(Duration.ofMinutes(59)) > 0, token::toString);
                assertEquals(
                        List.of(made.id()),
                        root.tokens().stream().map(Token::id).toList());

                try (TrivetClient billing = client(node, made.secret())) {
                    billing.put("billing/1", "x");
                    assertRefused("forbidden", () -> billing.put("motd", "x"));
                    assertRefused("forbidden", billing::tokens);
                    assertEquals(made.id(), billing.ownToken().id());
                    List<Permission> less = List.of(Permission.readPrefix(""), Permission.writeKey("motd"));
                    assertEquals(
                            less,
                            root.changeToken(made.id(), less.get(0), less.get(1))
                                    .allow());
                    assertRefused("forbidden", () -> billing.put("billing/1", "y"));
                    billing.put("motd", billing.get("billing/1").orElseThrow().text());
                    assertTrue(root.deleteToken(made.id()));
                    assertRefused("unauthenticated", () -> billing.get("motd"));
                }
                assertFalse(root.deleteToken(made.id()));
                assertEquals(Optional.empty(), root.token(made.id()));
                assertRefused("token_not_found", () -> root.changeToken(made.id(), Permission.admin()));
                Token lasting = root.token(
                                root.createToken("", Permission.readPrefix("")).id())
                        .orElseThrow();
                assertNull(lasting.ttl());
            }
        }
    }

    @Test
    @Tag("gate")
    void when_aTokenMayReadAPrefix_then_itSeesThoseLocksAndTheHistory_butNotTheLoad() throws Exception {
        try (TestNode node = new TestNode(folder, "auth.root_token=" + ROOT)) {
            node.awaitReady();
            try (TrivetClient root = client(node, ROOT)) {
                Poll.until(() -> root.status().level() == Level.NEWEST);
                Token.Created made = root.createToken("billing", Permission.readPrefix("billing/"));
                try (TrivetClient billing = client(node, made.secret());
                        Lock visible = root.lock("billing/run");
                        Lock hidden = root.lock("jobs/run")) {
                    assertEquals(List.of(visible.key(), hidden.key()), lockedKeys(root));
                    assertEquals(List.of(visible.key()), lockedKeys(billing));
                    assertEquals("solo", billing.history().node());
                    Poll.until(() -> {
                        assertRefused("forbidden", billing::clusterLoad);
                        return root.load().refusedClients().stream()
                                .anyMatch(refused -> refused.tokenName().equals("billing"));
                    });
                    NodeLoad load = root.clusterLoad().get(0);
                    assertEquals("solo", load.node());
                    assertNotNull(load.time());
                }
            }
        }
    }

    private static List<String> lockedKeys(TrivetClient client) {
        return client.locks(Range.all()).locks().stream()
                .map(LockList.Entry::key)
                .toList();
    }
}
