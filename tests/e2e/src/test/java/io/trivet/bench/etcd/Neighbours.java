package io.trivet.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.trivet.etcd.AuthenticateResponse;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.WatchResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Clients that share a node, a user or a stream, none of which may cost another one anything. Each method checks what holds of
 * etcd and of a cluster alike. Used by one thread.
 */
final class Neighbours implements AutoCloseable {

    /** More than Trivet deletes at one revision. */
    private static final int MANY_RECORDS = 110_000;

    private static final int FIRST_KEY = 1_000_000;
    private static final int PUTS_AT_ONCE = 125;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PATIENCE_SECONDS = (int) PATIENCE.toSeconds();
    private static final int TTL = 600;

    private final Clients clients;
    private final int members;

    /** The last member, which need not lead. */
    private final Channel anybody;

    Neighbours(List<URI> nodes) {
        clients = new Clients(nodes);
        members = nodes.size();
        anybody = clients.member(members - 1);
    }

    /** Turns authentication on, and off again. Leaves the users and roles, so it runs once. */
    void shareUsers() {
        addUser("root", "root");
        addRole("locks", "READWRITE", "la/", "la0");
        addRole("more", "READWRITE", "la0", "lb");
        addUser("lea", "locks", "more");
        addRole("readers", "READ", "two/", "two0");
        addRole("writers", "WRITE", "two/", "two0");
        addUser("max", "readers", "writers");
        addUser("new", "readers");
        changeManyUsersAtOnce();

        try (OpenStream renewals = new OpenStream(anybody, "LeaseKeepAlive")) {
            long session = lease(anybody, "la/lock");
            assertEquals(TTL, (double) renew(renewals, session), 10);
            Clients.call(anybody, "Range", "key: 'la/config'");
            Clients.call(clients.member(0), "AuthEnable", "");
            try {
                Channel lea = login("lea");
                loseARole(lea);
                useTwoRoles();
                logInBesideOldPasswords();

                assertEquals(TTL, (double) renew(renewals, session), 10, "a session from before auth enable");
            } finally {
                Clients.call(login("root"), "AuthDisable", "");
            }
        }
    }

    private void changeManyUsersAtOnce() {
        List<CompletableFuture<String>> changes = IntStream.range(0, 100)
                .mapToObj(i -> Clients.pending(
                        clients.member(i % members),
                        "UserAdd",
                        "name: 'user" + i + "' options { no_password: true }",
                        PATIENCE_SECONDS))
                .toList();
        assertEquals(Set.of("OK"), outcomes(changes));
    }

    private void loseARole(Channel lea) {
        long lost = lease(lea, "lab");
        long kept = lease(lea, "la/kept");
        assertEquals("OK", Clients.outcome(lea, "Range", "key: 'la/' range_end: 'lb'"), "a range of two roles");
        try (OpenStream renewals = new OpenStream(lea, "LeaseKeepAlive")) {
            assertEquals(TTL, (double) renew(renewals, lost), 10);
            Clients.call(login("root"), "UserRevokeRole", "name: 'lea' role: 'more'");
            renew(renewals, lost); // etcd 3.4 renews it
            assertEquals(TTL, (double) renew(renewals, kept), 10, "the lease of the other role");
        }
    }

    private void useTwoRoles() {
        Channel max = login("max");
        long lease = lease(max, "two/key");
        assertEquals("OK", Clients.outcome(max, "Put", "key: 'two/key' prev_kv: true"));
        assertEquals("OK", Clients.outcome(max, "DeleteRange", "key: 'two/key' prev_kv: true"));
        LockResponse lock = (LockResponse) Clients.call(max, "Lock", "name: 'two/lock' lease: " + lease);
        assertEquals(
                "OK", Clients.outcome(max, "Unlock", "key: '" + lock.getKey().toStringUtf8() + "'"));
    }

    private void logInBesideOldPasswords() {
        List<CompletableFuture<String>> old = IntStream.range(0, 60)
                .mapToObj(
                        i -> Clients.pending(anybody, "Authenticate", "name: 'max' password: 'old'", PATIENCE_SECONDS))
                .toList();
        CompletableFuture.anyOf(old.toArray(CompletableFuture<?>[]::new)).join();
        login("new");
        assertEquals(Set.of("INVALID_ARGUMENT"), outcomes(old));
    }

    /** More than a node has connections. */
    void watchMuch() {
        int watches = 13_000;
        int atOnce = 500;
        try (OpenStream stream = new OpenStream(anybody, "Watch")) {
            for (int from = 0; from < watches; from += atOnce) {
                IntStream.range(from, from + atOnce).forEach(i -> stream.send("create_request { key: 'w" + i + "' }"));
                for (int i = 0; i < atOnce; i++) {
                    WatchResponse created = (WatchResponse) stream.next();
                    assertFalse(created.getCanceled(), created::toString);
                }
            }
            Clients.call(anybody, "Put", "key: 'w" + (watches - 1) + "'");
            assertEquals(watches - 1, ((WatchResponse) stream.next()).getWatchId());
        }
    }

    /** The client of a large deletion leaves once it has the first event, and writes the last record anew. */
    void leaveADeletion(String prefix) {
        for (int first = FIRST_KEY; first < FIRST_KEY + MANY_RECORDS; first += PUTS_AT_ONCE) {
            String puts = IntStream.range(first, first + PUTS_AT_ONCE)
                    .mapToObj(i -> "success { request_put { key: '" + prefix + "/" + i + "' } }")
                    .collect(Collectors.joining(" "));
            Clients.call(anybody, "Txn", puts);
        }
        String from = "key: '" + prefix + "/' range_end: ";
        String range = from + "'" + prefix + "0'";
        String last = "'" + prefix + "/" + (FIRST_KEY + MANY_RECORDS - 1) + "'";
        try (OpenStream watch = new OpenStream(anybody, "Watch")) {
            watch.ask("create_request { key: '" + prefix + "/" + FIRST_KEY + "' }");
            try (OpenStream deletion = new OpenStream(anybody, "DeleteRange")) {
                deletion.sendLast(range);
                assertTrue(((WatchResponse) watch.next()).getEventsCount() > 0);
            }
        }
        PutResponse written = (PutResponse) Clients.call(anybody, "Put", "key: " + last);
        assertEquals(0, count(from + last));
        RangeResponse left = (RangeResponse) Clients.call(anybody, "Range", range);
        assertEquals(1, left.getCount());
        assertEquals(written.getHeader().getRevision(), left.getHeader().getRevision());
    }

    private long count(String range) {
        return ((RangeResponse) Clients.call(anybody, "Range", range + " count_only: true")).getCount();
    }

    private void addRole(String name, String access, String start, String end) {
        Clients.call(anybody, "RoleAdd", "name: '" + name + "'");
        Clients.call(
                anybody,
                "RoleGrantPermission",
                "name: '" + name + "' perm { permType: " + access + " key: '" + start + "' range_end: '" + end + "' }");
    }

    private void addUser(String name, String... roles) {
        Clients.call(anybody, "UserAdd", "name: '" + name + "' password: 'pw' options {}");
        for (String role : roles) {
            Clients.call(anybody, "UserGrantRole", "user: '" + name + "' role: '" + role + "'");
        }
    }

    private Channel login(String user) {
        AuthenticateResponse answer =
                (AuthenticateResponse) Clients.call(anybody, "Authenticate", "name: '" + user + "' password: 'pw'");
        Metadata token = new Metadata();
        token.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), answer.getToken());
        return ClientInterceptors.intercept(anybody, MetadataUtils.newAttachHeadersInterceptor(token));
    }

    /** Makes a lease with one record. */
    private static long lease(Channel client, String key) {
        long lease = ((LeaseGrantResponse) Clients.call(client, "LeaseGrant", "TTL: " + TTL)).getID();
        Clients.call(client, "Put", "key: '" + key + "' lease: " + lease);
        return lease;
    }

    private static long renew(OpenStream renewals, long lease) {
        return ((LeaseKeepAliveResponse) renewals.ask("ID: " + lease)).getTTL();
    }

    private static Set<String> outcomes(List<CompletableFuture<String>> calls) {
        return calls.stream().map(CompletableFuture::join).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        clients.close();
    }
}
