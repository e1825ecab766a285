package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaderResponse;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.etcd.WatchCancelRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles, as etcd's clients make them. */
@Tag("release:etcd")
class EtcdAuthTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern KEY = Pattern.compile("<([^<>]*)>");
    private static final String ROOT = "root-token-of-the-tests";
    private static final String TOKENS = "/v1/auth/tokens";

    @TempDir
    private Path folder;

    /** In what is sent {@code <text>} stands for that text in base64. */
    private static HttpResponse<String> send(TestNode node, String token, String path, String body) {
        String sent = KEY.matcher(body.replace('\'', '"'))
                .replaceAll(
                        key -> Base64.getEncoder().encodeToString(key.group(1).getBytes(StandardCharsets.UTF_8)));
        return token.isEmpty()
                ? node.send("POST", "/v3/" + path, sent)
                : node.send("POST", "/v3/" + path, sent, "Authorization", token);
    }

    private static JsonNode call(TestNode node, String token, String path, String body) throws Exception {
        HttpResponse<String> response = send(node, token, path, body);
        assertEquals(200, response.statusCode(), path + body + response.body());
        return JSON.readTree(response.body());
    }

    private static void requireError(String expected, TestNode node, String token, String path, String body)
            throws Exception {
        HttpResponse<String> response = send(node, token, path, body);
        assertEquals(
                "etcdserver: " + expected,
                JSON.readTree(response.body()).path("error").asText(),
                path + body);
    }

    private static String login(TestNode node, String user, String password) throws Exception {
        return call(node, "", "auth/authenticate", "{'name':'" + user + "','password':'" + password + "'}")
                .path("token")
                .asText();
    }

    /** Makes the users root and ann, who may write keys from a to c, and read those under d/. */
    private static void makeUsers(TestNode node, String token) throws Exception {
        call(node, token, "auth/user/add", "{'name':'root','password':'r'}");
        call(node, token, "auth/user/grant", "{'user':'root','role':'root'}");
        call(node, token, "auth/user/add", "{'name':'ann','password':'a'}");
        call(node, token, "auth/role/add", "{'name':'staff'}");
        String write = "{'name':'staff','perm':{'permType':'READWRITE','key':'<a>','range_end':'<c>'}}";
        call(node, token, "auth/role/grant", write);
        call(node, token, "auth/role/grant", "{'name':'staff','perm':{'key':'<d/>','range_end':'<d0>'}}");
        call(node, token, "auth/user/grant", "{'user':'ann','role':'staff'}");
    }

    @Test
    void when_authIsEnabled_then_noDoorIsOpenWithoutAToken() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            WatchClient watch = new WatchClient(node.port(), "prefix=a");
            watch.next();
            assertEquals(201, node.status("PUT", "/v1/kv/a", "x"));
            watch.next();
            call(node, "", "auth/enable", "{}");
            requireClosed(node);
            WatchClient.Event end = watch.next();
            assertTrue(end.type().equals("problem") && end.data().contains("unauthenticated"), end::toString);
            assertNull(watch.next());

            node.crashAndRestart();
            requireClosed(node); // before it has read its log again, too
            node.awaitReady();
            String root = login(node, "root", "r");
            call(node, root, "auth/disable", "{}");
            assertEquals(200, node.status("GET", "/v1/kv/a", null));
        }
    }

    private static void requireClosed(TestNode node) throws Exception {
        for (String path :
                new String[] {"/get?key=a", "/v1/kv/a?consistency=stale", "/v1/kv", "/v1/watch", "/v1/snapshot"}) {
            assertEquals(401, node.status("GET", path, null), path);
        }
        assertEquals(401, node.status("PUT", "/v1/kv/a", "x"));
        assertEquals(401, node.status("POST", TOKENS, "{\"allow\":[{\"access\":\"admin\"}]}"));
        requireError("user name is empty", node, "", "kv/range", "{'key':'<a>','serializable':true}");
        requireError("user name is empty", node, "", "kv/put", "{'key':'<a>'}");
        requireError("user name is empty", node, "", "auth/user/add", "{'name':'eve','password':'e'}");
    }

    @Test
    void when_aUserLogsIn_then_itMayDoWhatItsRolesAllowThroughBothApis() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            requireError(
                    "authentication is not enabled", node, "", "auth/authenticate", "{'name':'ann','password':'a'}");
            call(node, "", "auth/enable", "{}");
            String failed = "authentication failed, invalid user ID or password";
            requireError(failed, node, "", "auth/authenticate", "{'name':'ann','password':'b'}");
            requireError(failed, node, "", "auth/authenticate", "{'name':'ann'}");
            requireError(failed, node, "", "auth/authenticate", "{'name':'bob','password':'a'}");
            String ann = login(node, "ann", "a");
            assertEquals(ann, login(node, "ann", "a"));
            call(node, ann, "kv/put", "{'key':'<b>','value':'<1>'}");
            call(node, ann, "kv/range", "{'key':'<a>','range_end':'<c>'}");
            call(node, ann, "kv/range", "{'key':'<d/>','range_end':'<d0>'}");
            requireError("permission denied", node, ann, "kv/put", "{'key':'<d/1>'}");
            requireError("permission denied", node, ann, "kv/range", "{'key':'<c>'}");
            requireError(
                    "permission denied",
                    node,
                    ann,
                    "kv/txn",
                    "{'success':[{'request_put':{'key':'<a>'}}],'failure':[{'request_range':{'key':'<c>'}}]}");
            requireError("permission denied", node, ann, "auth/user/list", "{}");
            requireError("permission denied", node, ann, "auth/user/get", "{'name':'root'}");
            assertEquals(
                    "staff",
                    call(node, ann, "auth/user/get", "{'name':'ann'}")
                            .path("roles")
                            .path(0)
                            .asText());
            assertEquals(200, as(ann, node, "GET", "/v1/kv/b").statusCode());
            assertEquals(403, as(ann, node, "GET", "/v1/kv/c").statusCode());
        }
    }

    @Test
    void when_theTokenIsGatewayMetadata_then_itIdentifiesTheUser() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            call(node, "", "auth/enable", "{}");
            String ann = login(node, "ann", "a");
            for (String header : new String[] {"Grpc-Metadata-Token", "grpc-metadata-authorization"}) {
                assertEquals(
                        200,
                        node.send("POST", "/v3/kv/put", "{\"key\":\"Yg==\"}", header, ann)
                                .statusCode());
                assertEquals(
                        403,
                        node.send("POST", "/v3/kv/put", "{\"key\":\"eg==\"}", header, ann)
                                .statusCode());
                assertEquals(
                        401,
                        node.send("POST", "/v3/kv/put", "{\"key\":\"Yg==\"}", header, "x")
                                .statusCode());
            }
        }
    }

    private static HttpResponse<String> as(String token, TestNode node, String method, String path) {
        return node.send(method, path, null, "Authorization", "Bearer " + token);
    }

    @Test
    void when_aUserOrItsRoleIsChanged_then_thatCountsAtOnce() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            call(node, "", "auth/enable", "{}");
            String root = login(node, "root", "r");
            String ann = login(node, "ann", "a");
            call(node, ann, "kv/put", "{'key':'<b>'}");
            call(node, root, "auth/role/revoke", "{'role':'staff','key':'<a>','range_end':'<c>'}");
            requireError("permission denied", node, ann, "kv/put", "{'key':'<b>'}");
            call(node, root, "auth/role/grant", "{'name':'staff','perm':{'permType':'WRITE','key':'<b>'}}");
            call(node, ann, "kv/put", "{'key':'<b>'}");
            requireError("permission denied", node, ann, "kv/put", "{'key':'<b>','prev_kv':true}");
            requireError("permission denied", node, ann, "kv/range", "{'key':'<b>'}");
            call(node, root, "auth/role/delete", "{'role':'staff'}");
            requireError("permission denied", node, ann, "kv/put", "{'key':'<b>'}");
            call(node, root, "auth/user/grant", "{'user':'ann','role':'root'}");
            call(node, ann, "auth/user/list", "{}");

            call(node, root, "auth/user/changepw", "{'name':'ann','password':'new'}");
            requireError("invalid auth token", node, ann, "kv/put", "{'key':'<b>'}");
            String again = login(node, "ann", "new");
            call(node, again, "kv/put", "{'key':'<b>'}");
            call(node, root, "auth/user/delete", "{'name':'ann'}");
            requireError("invalid auth token", node, again, "kv/put", "{'key':'<b>'}");
        }
    }

    /** With no key and the end of all keys, a grant allows nothing in etcd 3.4, and fails in 3.5. */
    @Test
    void when_aRangeHasNoKey_then_itCannotBeGranted() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            call(node, "", "auth/role/add", "{'name':'odd'}");
            for (String range : new String[] {
                "'range_end':'AA=='",
                "'range_end':'<b>'",
                "'key':'<b>','range_end':'<b>'",
                "'key':'<b>','range_end':'<a>'"
            }) {
                String grant = "{'name':'odd','perm':{" + range + "}}";
                requireError("invalid auth management", node, "", "auth/role/grant", grant);
            }
            call(node, "", "auth/role/grant", "{'name':'odd','perm':{'key':'AA==','range_end':'AA=='}}");
        }
    }

    @Test
    void when_thereIsAnAuditLog_then_itNamesUsersAndRolesAndWhoChangedThem() throws Exception {
        Path log = folder.resolve("audit.log");
        try (TestNode node = TestNode.ready(folder, "audit.file=" + log, "audit.required=true")) {
            makeUsers(node, "");
            call(node, "", "auth/enable", "{}");
            send(node, "", "auth/authenticate", "{'name':'ann','password':'guess'}");
            call(node, login(node, "root", "r"), "auth/user/delete", "{'name':'ann'}");
            String lines = Files.readString(log);
            for (String expected : new String[] {
                "/v3/auth/role/grant\",\"role\":\"staff\",\"status\":200",
                "/v3/auth/authenticate\",\"user\":\"ann\",\"status\":401",
                "\"token_name\":\"root\",\"method\":\"POST\",\"path\":\"/v3/auth/user/delete\",\"user\":\"ann\""
            }) {
                assertTrue(lines.contains(expected), () -> expected + " in " + lines);
            }
            assertFalse(lines.contains("guess"), lines);
        }
    }

    /** Clients of etcd give up a watch or a lease for good when its call ends like this. */
    @Test
    void when_aRoleAllowsMore_then_watchesAndLeasesGoOn() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            call(node, "", "auth/enable", "{}");
            String root = login(node, "root", "r");
            String ann = login(node, "ann", "a");
            long lease = call(node, ann, "lease/grant", "{'TTL':60}").path("ID").asLong();
            LeaseKeepAliveRequest renew =
                    LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            WatchClient watch = new WatchClient(node.port(), "prefix=d/", "Authorization", "Bearer " + ann);
            watch.next();
            try (RawGrpc client = new RawGrpc(node.port())) {
                int renewals = client.begin(RawGrpc.KEEP_ALIVE, "token", ann);
                for (int i = 0; i < 3; i++) {
                    client.send(renewals, renew);
                    LeaseKeepAliveResponse renewed = client.next(renewals).as(LeaseKeepAliveResponse.parser());
                    assertTrue(renewed.getTTL() > 0);
                    call(node, root, "auth/role/grant", "{'name':'staff','perm':{'key':'<x" + i + ">'}}");
                    call(node, root, "kv/put", "{'key':'<d/" + i + ">'}");
                    assertTrue(watch.nextData().data().contains("d/" + i));
                }
            }
            call(node, root, "auth/role/revoke", "{'role':'staff','key':'<d/>','range_end':'<d0>'}");
            WatchClient.Event end = watch.nextData();
            assertTrue(end.type().equals("problem") && end.data().contains("unauthenticated"), end::toString);
        }
    }

    @Test
    void when_authIsEnabled_then_watchesEnd_andOnlyRenewalsThatHaveBegunGoOn() throws Exception {
        try (TestNode node = TestNode.ready(folder);
                RawGrpc client = new RawGrpc(node.port())) {
            makeUsers(node, "");
            long lease = lease(node, "", "a");
            int renewals = client.begin(RawGrpc.KEEP_ALIVE);
            assertTrue(renew(client, renewals, lease) > 0);
            int watches = client.begin(RawGrpc.WATCH);
            assertFalse(watch(client, watches, "b").getCanceled());
            assertFalse(watch(client, watches, "c").getCanceled());
            int idle = client.begin(RawGrpc.WATCH);
            client.send(idle, RawGrpc.watchOf("b"));
            long cancelled = client.next(idle).as(WatchResponse.parser()).getWatchId();
            client.send(
                    idle,
                    WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(cancelled))
                            .build());
            assertTrue(client.next(idle).as(WatchResponse.parser()).getCanceled());
            WatchClient ours = new WatchClient(node.port(), "prefix=b");
            ours.next();

            call(node, "", "auth/enable", "{}");
            call(node, login(node, "ann", "a"), "kv/put", "{'key':'<b>'}");
            assertEquals("problem", ours.nextData().type());
            assertEquals(
                    "14 etcdserver: user name is empty", client.next(watches).end());
            client.send(idle, RawGrpc.watchOf("b"));
            assertEquals("14 etcdserver: user name is empty", client.next(idle).end());
            assertTrue(renew(client, renewals, lease) > 0);
            assertEquals(0, renew(client, renewals, lease(node, login(node, "ann", "a"), "b")));
            assertTrue(renew(client, renewals, lease) > 0);

            for (String method : new String[] {RawGrpc.KEEP_ALIVE, RawGrpc.WATCH}) {
                assertEquals(
                        "3 etcdserver: user name is empty",
                        client.next(client.begin(method)).end());
            }
        }
    }

    /** The write follows at once, before the node's periodic check of its watches. */
    @Test
    void when_aWriteFollowsAuthEnable_then_noEarlierCallLearnsOfIt() throws Exception {
        try (TestNode node = TestNode.ready(folder);
                RawGrpc client = new RawGrpc(node.port())) {
            makeUsers(node, "");
            call(node, "", "auth/enable", "{}");
            String root = login(node, "root", "r");
            call(node, root, "auth/disable", "{}");
            call(node, "", "kv/put", "{'key':'<e/leader>','value':'<public>'}");
            int watch = client.begin(RawGrpc.WATCH);
            assertFalse(watch(client, watch, "e/leader").getCanceled());
            WatchClient ours = new WatchClient(node.port(), "prefix=e/leader");
            ours.next();
            int observe = client.request(
                    "/v3electionpb.Election/Observe",
                    LeaderRequest.newBuilder()
                            .setName(ByteString.copyFromUtf8("e"))
                            .build());
            assertTrue(client.next(observe).as(LeaderResponse.parser()).hasKv());
            CompletableFuture<HttpResponse<String>> campaign =
                    OwnThread.call(() -> send(node, "", "election/campaign", "{'name':'<e>'}"));
            Poll.until(() -> node.metric("trivet_reads_waiting") == 1);

            call(node, "", "auth/enable", "{}");
            call(node, root, "kv/put", "{'key':'<e/leader>','value':'<secret>'}");
            call(node, root, "kv/deleterange", "{'key':'<e/leader>'}");

            assertEquals("14 etcdserver: user name is empty", client.next(watch).end());
            assertEquals("problem", ours.nextData().type());
            assertEquals(
                    "16 etcdserver: invalid auth token", client.next(observe).end());
            assertTrue(campaign.get().body().contains("user name is empty"), campaign.get()::body);
        }
    }

    @Test
    void when_aUserGainsAndLosesARole_then_onlyTheLeasesAndWatchesOfThatRoleNotice() throws Exception {
        try (TestNode node = TestNode.ready(folder);
                RawGrpc client = new RawGrpc(node.port())) {
            makeUsers(node, "");
            call(node, "", "auth/role/add", "{'name':'guest'}");
            call(node, "", "auth/role/grant", "{'name':'guest','perm':{'permType':'READWRITE','key':'<g>'}}");
            call(node, "", "auth/enable", "{}");
            String root = login(node, "root", "r");
            String ann = login(node, "ann", "a");
            long ofStaff = lease(node, ann, "a");
            int renewals = client.begin(RawGrpc.KEEP_ALIVE, "token", ann);
            assertTrue(renew(client, renewals, ofStaff) > 0);
            int watches = client.begin(RawGrpc.WATCH, "token", ann);
            assertFalse(watch(client, watches, "b").getCanceled());

            call(node, root, "auth/user/grant", "{'user':'ann','role':'guest'}");
            long ofGuest = lease(node, ann, "g");
            assertTrue(renew(client, renewals, ofGuest) > 0);
            WatchResponse asGuest = watch(client, watches, "g");
            assertFalse(asGuest.getCanceled(), asGuest::toString);

            call(node, root, "auth/user/revoke", "{'name':'ann','role':'guest'}");
            assertEquals(0, renew(client, renewals, ofGuest));
            assertTrue(renew(client, renewals, ofStaff) > 0);
            WatchResponse ended = client.next(watches).as(WatchResponse.parser());
            assertEquals(asGuest.getWatchId(), ended.getWatchId());
            assertEquals("etcdserver: permission denied", ended.getCancelReason());
            call(node, ann, "kv/put", "{'key':'<b>'}");
            assertEquals(1, client.next(watches).as(WatchResponse.parser()).getEventsCount());

            call(node, root, "auth/user/delete", "{'name':'ann'}");
            client.send(
                    renewals, LeaseKeepAliveRequest.newBuilder().setID(ofStaff).build());
            assertEquals(
                    "16 etcdserver: invalid auth token", client.next(renewals).end());
            assertEquals(
                    "14 etcdserver: invalid auth token", client.next(watches).end());
        }
    }

    /** As a session does when it closes. A lease that was copied from etcd has no token either. */
    @Test
    void when_aLeaseIsOlderThanAuthentication_then_itsClientRevokesItAfterItsLastKey() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            long lease = lease(node, "", "b");
            call(node, "", "auth/enable", "{}");
            String ann = login(node, "ann", "a");

            call(node, ann, "kv/deleterange", "{'key':'<b>'}");
            call(node, ann, "lease/revoke", "{'ID':'" + lease + "'}");
        }
    }

    /** Makes a lease of 60 s with one record. */
    private static long lease(TestNode node, String token, String key) throws Exception {
        long lease = call(node, token, "lease/grant", "{'TTL':60}").path("ID").asLong();
        call(node, token, "kv/put", "{'key':'<" + key + ">','lease':'" + lease + "'}");
        return lease;
    }

    private static long renew(RawGrpc client, int call, long lease) throws IOException {
        client.send(call, LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        return client.next(call).as(LeaseKeepAliveResponse.parser()).getTTL();
    }

    private static WatchResponse watch(RawGrpc client, int call, String key) throws IOException {
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        client.send(call, WatchRequest.newBuilder().setCreateRequest(watch).build());
        return client.next(call).as(WatchResponse.parser());
    }

    /** They may have been made while every client could do so. */
    @Test
    void when_onlyTheConfigurationTurnsTokensOn_then_usersDoNotCount() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            makeUsers(node, ROOT);
            String failed = "authentication failed, invalid user ID or password";
            requireError(failed, node, "", "auth/authenticate", "{'name':'root','password':'r'}");
            String configured = login(node, "root", ROOT);
            call(node, configured, "auth/enable", "{}");
            String user = login(node, "root", "r");
            call(node, user, "kv/put", "{'key':'<a>'}");
            call(node, configured, "kv/put", "{'key':'<a>'}");
            HttpResponse<String> refused = send(node, user, "auth/disable", "{}");
            assertTrue(refused.body().contains("auth.root_token"), refused.body());
        }
    }

    @Test
    void when_tokensAreListed_then_usersAreAmongThem() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            makeUsers(node, "");
            call(node, "", "auth/enable", "{}");
            String root = login(node, "root", "r");
            JsonNode ann = null;
            JsonNode admin = null;
            for (JsonNode token :
                    JSON.readTree(as(root, node, "GET", TOKENS).body()).path("tokens")) {
                ann = token.path("name").asText().equals("ann") ? token : ann;
                admin = token.path("name").asText().equals("root") ? token : admin;
            }
            assertEquals(
                    "[{\"access\":\"write\",\"start\":\"a\",\"end\":\"c\"},{\"access\":\"read\",\"prefix\":\"d/\"}]",
                    ann.path("allow").toString());
            assertEquals("[\"staff\"]", ann.path("roles").toString());
            String secret = login(node, "ann", "a");
            String path = TOKENS + "/" + ann.path("id").asText();
            String allow = "{\"allow\":[{\"access\":\"admin\"}]}";
            assertEquals(409, node.status("PUT", path, allow, "Authorization", "Bearer " + root));
            assertEquals(204, as(root, node, "DELETE", path).statusCode());
            assertEquals(401, as(secret, node, "GET", "/v1/kv/b").statusCode());
            String last = TOKENS + "/" + admin.path("id").asText();
            assertEquals(409, as(root, node, "DELETE", last).statusCode());
            assertFalse(as(root, node, "GET", TOKENS).body().contains("ann"));
        }
    }
}
