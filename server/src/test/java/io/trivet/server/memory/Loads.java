package io.trivet.server.memory;

import static io.trivet.server.memory.Load.NUMBER;
import static io.trivet.server.memory.Load.http;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import com.google.protobuf.Message;
import io.trivet.etcd.AuthDisableRequest;
import io.trivet.etcd.AuthEnableRequest;
import io.trivet.etcd.AuthRoleAddRequest;
import io.trivet.etcd.AuthRoleDeleteRequest;
import io.trivet.etcd.AuthRoleGetRequest;
import io.trivet.etcd.AuthRoleGrantPermissionRequest;
import io.trivet.etcd.AuthRoleListRequest;
import io.trivet.etcd.AuthRoleRevokePermissionRequest;
import io.trivet.etcd.AuthStatusRequest;
import io.trivet.etcd.AuthUserAddRequest;
import io.trivet.etcd.AuthUserChangePasswordRequest;
import io.trivet.etcd.AuthUserDeleteRequest;
import io.trivet.etcd.AuthUserGetRequest;
import io.trivet.etcd.AuthUserGrantRoleRequest;
import io.trivet.etcd.AuthUserListRequest;
import io.trivet.etcd.AuthUserRevokeRoleRequest;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.CampaignRequest;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.HashKVRequest;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.LeaseRevokeRequest;
import io.trivet.etcd.LeaseTimeToLiveRequest;
import io.trivet.etcd.LockRequest;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.ProclaimRequest;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.ResignRequest;
import io.trivet.etcd.StatusRequest;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.UnlockRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.server.http.message.Lifetimes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The table of all routes, each with its largest requests. They refer to the {@link Contents}. */
final class Loads {
    static final int VALUE_BYTES = 1536 << 10;

    /** The longest key, less room for a suffix. */
    private static final String KEY = "k".repeat(32_700) + NUMBER;

    private static final String URL_KEY = "%01".repeat(32_700) + NUMBER;
    private static final String VALUE = "v".repeat(VALUE_BYTES);
    private static final String NAME = "n".repeat(4_000);

    /** The memory for the changes and records that watches have read, which all of them share. */
    private static final long CHANGES = MeasuredNode.BUDGET.changeBytes();

    /** The memory for the parts of ranges that were read to find their length, which all ranges share. */
    private static final long KEPT_PARTS = MeasuredNode.BUDGET.keptPartBytes();

    /** The most that the store keeps of lock waiters, which may outlast their clients. */
    private static final long WAITERS = 64 << 20;

    private static final String LINES = "application/x-ndjson";

    private final List<Load> all = new ArrayList<>();

    private Loads() {}

    static List<Load> all(Contents.Accounts accounts) {
        Loads loads = new Loads();
        loads.heads();
        loads.records();
        loads.watches();
        loads.leasesAndLocks();
        loads.tokens(accounts);
        loads.operations();
        loads.etcdRecords();
        loads.etcdStreams();
        loads.etcdLeasesAndLocks();
        loads.etcdAccounts();
        loads.etcdOperations();
        loads.all.sort(Comparator.comparing(load -> !load.isLarge())); // some small ones start work that goes on
        return loads.all;
    }

    /** Every route accepts these. */
    private void heads() {
        Load get = http("GET /v1/kv/{key}", "/v1/kv/held");
        add("long header", get.header("x-long", "h".repeat(250_000)));
        add("many headers", get.headers(IntStream.range(0, 90).boxed().collect(toMap(i -> "x" + i, i -> "h"))));
        add("many parameters", http("GET /v1/watch", "/v1/watch?" + each(30_000, "&", "key=k")));
        add(
                "many parameter names",
                http("GET /get", "/get?" + each(30_000, "&", "p@")).refused());
    }

    private void records() {
        add("long key", http("GET /get", "/get?key=" + URL_KEY).refused());
        add("long response", http("GET /get", "/get?key=big/0"));
        for (String route : List.of("POST /set", "PUT /set")) {
            add("long value", http(route, "/set", "{'key':'" + KEY + "','value':'" + VALUE + "'}"));
        }
        add("long key", http("GET /v1/kv/{key}", "/v1/kv/" + URL_KEY).refused());
        add("long response", http("GET /v1/kv/{key}", "/v1/kv/big/0"));
        add("long poll", http("GET /v1/kv/{key}", "/v1/kv/" + KEY + "?wait=60s").waiting());
        add("long key", http("PUT /v1/kv/{key}", "/v1/kv/" + KEY, "v"));
        add("long value", http("PUT /v1/kv/{key}", "/v1/kv/put", VALUE));
        add("long value", http("POST /v1/kv/{key}", "/v1/kv/appended/", VALUE));
        add("long key", http("DELETE /v1/kv/{key}", "/v1/kv/" + KEY));
        add("long keys", http("DELETE /v1/kv", "/v1/kv?start=a" + KEY + "&end=a" + KEY + "z"));
        for (String prefix : List.of("big/", "long/", "many/")) {
            add("page of " + prefix, http("GET /v1/kv", "/v1/kv?limit=1000&prefix=" + prefix));
            add("page of " + prefix, http("GET /v1/history", "/v1/history?limit=1000&prefix=" + prefix));
            add(
                    "all of " + prefix,
                    http("GET /v1/kv", "/v1/kv?prefix=" + prefix).header("accept", LINES));
        }
        add("many operations", transaction(each(1000, ",", "{'op':'put','key':'t@','value':''}")));
        add("long keys", transaction(each(250, ",", "{'op':'delete','key':'@" + KEY + "'}")));
        add("long values", transaction(each(5, ",", "{'op':'put','key':'t@','value':'" + VALUE + "'}")));
        add("long response", transaction("{'op':'put','key':'t','value':''},{'op':'list','prefix':'many/1/'}"));
        add("long keys", http("GET /v1/usage", "/v1/usage?prefix=long/&limit=200"));
        add("", http("PUT /v1/quotas", "/v1/quotas?prefix=quota/", "{'max_keys':1}"));
        add("", http("GET /v1/quotas"));
        add("", http("DELETE /v1/quotas", "/v1/quotas?prefix=none/").refused());
    }

    private static Load transaction(String operations) {
        return http("POST /v1/txn", "/v1/txn", "{'then':[" + operations + "]}");
    }

    private void watches() {
        add("", http("GET /v1/watch", "/v1/watch?key=" + NUMBER));
        add("many keys", http("GET /v1/watch", "/v1/watch?" + each(1000, "&", "key=@." + NUMBER)));
        add("many prefixes", http("GET /v1/watch", "/v1/watch?initial=true&" + each(1000, "&", "prefix=@." + NUMBER)));
        add("long keys", http("GET /v1/watch", "/v1/watch?" + each(7, "&", "key=@" + KEY)));
        add(
                "long state",
                http("GET /v1/watch", "/v1/watch?prefix=long/&initial=true").sharing(CHANGES));
        add(
                "long history",
                http("GET /v1/watch", "/v1/watch?prefix=big/&from=oldest").sharing(CHANGES));
    }

    private void leasesAndLocks() {
        String lease = "/v1/leases/" + Lifetimes.text(Contents.EMPTY_LEASE);
        add("many leases", http("GET /v1/leases"));
        add("", http("POST /v1/leases", "/v1/leases", "{'ttl':'24h'}"));
        add("long keys", http("GET /v1/leases/{key}", "/v1/leases/" + Lifetimes.text(Contents.LEASE_OF_LONG_KEYS)));
        add("many keys", http("GET /v1/leases/{key}", "/v1/leases/" + Lifetimes.text(Contents.LEASE_OF_MANY_KEYS)));
        add("", http("POST /v1/leases/{key}", lease + "/keepalive"));
        add(
                "",
                http("DELETE /v1/leases/{key}", "/v1/leases/" + Lifetimes.text(1L << 50))
                        .refused());

        String waiter = "{'ttl':'60s','wait':'60s','value':'%s'}";
        add("long keys", http("GET /v1/locks", "/v1/locks?prefix=locks/&limit=1000"));
        add("long key", http("POST /v1/locks/{key}", "/v1/locks/l" + KEY, "{'ttl':'24h'}"));
        add(
                "waiter",
                http("POST /v1/locks/{key}", "/v1/locks/held", waiter.formatted(""))
                        .waiting());
        add(
                "long value",
                http("POST /v1/locks/{key}", "/v1/locks/held", waiter.formatted(VALUE))
                        .waiting()
                        .sharing(WAITERS));
        add(
                "long key",
                http("PUT /v1/locks/{key}", "/v1/locks/" + KEY + "?token=1", "{'ttl':'60s'}")
                        .refused());
        add(
                "long key",
                http("DELETE /v1/locks/{key}", "/v1/locks/" + KEY + "?token=1").refused());
    }

    private void tokens(Contents.Accounts accounts) {
        String tokens = "/v1/auth/tokens";
        String permissions = permissions("p".repeat(600));
        add("many tokens", http("GET " + tokens));
        add("long permissions", http("GET " + tokens + "/{key}", tokens + "/" + accounts.userId()));
        String bearer = "Bearer " + accounts.secret();
        add("many permissions", http("GET " + tokens + "/self").header("authorization", bearer));
        add("many permissions", http("GET /v1/locks").header("authorization", bearer));
        add(
                "many permissions",
                http("GET /v1/watch", "/v1/watch?key=0" + "p".repeat(600)).header("authorization", bearer));
        add("", http("POST " + tokens, tokens, "{'allow':[{'access':'backup'}]}"));
        add(
                "many permissions",
                http("PUT " + tokens + "/{key}", tokens + "/none", permissions).refused());
        add("", http("DELETE " + tokens + "/{key}", tokens + "/none").refused());
        add("", http("PUT /v1/auth/requirement"));
        add("", http("DELETE /v1/auth/requirement"));
    }

    /** The body of a token with as many permissions as allowed. */
    static String permissions(String key) {
        return "{'allow':[" + each(100, ",", "{'access':'read','prefix':'@" + key + "'}") + "]}";
    }

    private void operations() {
        for (String path : List.of(
                "/v1/cluster",
                "/v1/cluster/history",
                "/v1/cluster/load",
                "/v1/load",
                "/v1/log-level",
                "/metrics",
                "/openapi.json",
                "/ui/",
                "/version",
                "/health",
                "/livez",
                "/readyz")) {
            add("", http("GET " + path));
        }
        add("", http("GET /livez/serializable_read"));
        for (String check : List.of("serializable_read", "linearizable_read", "data_corruption", "non_learner")) {
            add("", http("GET /readyz/" + check));
        }
        add("", http("GET /ui/{key}", "/ui/index.html"));
        add("long response", http("GET /v1/snapshot"));
        add("long response", http("GET /v1/log", "/v1/log?after=2100"));
        add("", http("GET /v1/cluster/takeover").refused());
        add("", http("POST /v1/cluster/check"));
        add("", http("POST /v1/cluster/init"));
        add("", http("POST /v1/cluster/leader", "/v1/cluster/leader", "{'to':'solo'}"));
        add("", http("POST /v1/cluster/members", "/v1/cluster/members", "{}").refused());
        add(
                "",
                http("PUT /v1/cluster/members/{key}", "/v1/cluster/members/none", "{'observer':true}")
                        .refused());
        add(
                "",
                http("DELETE /v1/cluster/members/{key}", "/v1/cluster/members/none")
                        .refused());
        add(
                "",
                http("POST /v1/cluster/takeover", "/v1/cluster/takeover", "{'lost':['none']}")
                        .refused());
        add("", http("PUT /v1/log-level", "/v1/log-level", "{'level':'INFO'}").refused());
        add("", http("PUT /v1/archive", "/v1/archive", "{'incarnation':'0'}"));
        add("", http("DELETE /v1/archive"));
    }

    private void etcdRecords() {
        String kv = "/etcdserverpb.KV/";
        Message range = RangeRequest.getDefaultInstance();
        String ranges = kv + "Range " + kv + "RangeStream /v3/kv/range";
        etcd("long keys", ranges, range, "key: '" + KEY + "' range_end: '" + KEY + "z'");
        etcd("long response", ranges, range, "key: 'big/0'");
        for (String name : List.of("big", "long", "many")) {
            etcd("all of " + name + "/", kv + "RangeStream /v3/kv/range", range, prefix(name));
            etcd("all of " + name + "/", kv + "Range", range, prefix(name), load -> load.sharing(KEPT_PARTS));
        }
        etcd("sorted", ranges, range, prefix("many") + " sort_target: MOD sort_order: DESCEND");
        Message put = PutRequest.getDefaultInstance();
        etcd("long value", kv + "Put /v3/kv/put", put, "key: 'put' prev_kv: true value: '" + VALUE + "'");
        Message delete = DeleteRangeRequest.getDefaultInstance();
        etcd(
                "long keys",
                kv + "DeleteRange /v3/kv/deleterange",
                delete,
                "key: '" + KEY + "' range_end: '" + KEY + "z'");
        Message txn = TxnRequest.getDefaultInstance();
        String txns = kv + "Txn /v3/kv/txn";
        String compares = each(900, " ", "compare {key: 'c'}");
        etcd("many operations", txns, txn, each(1000, " ", "success {request_put {key: 't@'}}"));
        etcd("many levels", txns, txn, each(10, " ", "success {request_txn {" + compares + "}}"));
        etcd("long keys", txns, txn, each(250, " ", "success {request_delete_range {key: '@" + KEY + "'}}"));
        etcd("long values", txns, txn, each(5, " ", "success {request_put {key: 't@' value: '" + VALUE + "'}}"));
        etcd(
                "long response",
                txns,
                txn,
                "success {request_put {key: 't'}} success {request_range {" + prefix("big") + "}}");
        refused(kv + "Compact /v3/kv/compaction", CompactionRequest.getDefaultInstance(), "revision: 999999999");
    }

    private static String prefix(String name) {
        return "key: '" + name + "/' range_end: '" + name + "0'";
    }

    private void etcdStreams() {
        watch("", "key: '" + NUMBER + "'", 1);
        watch("many watches", "key: '" + NUMBER + "'", 300);
        watch("long keys", "key: '" + KEY + "' range_end: '" + KEY + "z'", 1);
        watch("long history", prefix("big") + " start_revision: 1 prev_kv: true", 1);
        watch("many histories", prefix("big") + " start_revision: 1", 10);
        Message renewal = LeaseKeepAliveRequest.getDefaultInstance();
        String renew = "/etcdserverpb.Lease/LeaseKeepAlive";
        add("", Load.stream(renew, "/v3/lease/keepalive", renewal, "ID: 3", 1));
        add("many renewals", Load.stream(renew, "/v3/lease/keepalive", renewal, "ID: 3", 500));
        Message name = LeaderRequest.getDefaultInstance();
        String observe = "/v3electionpb.Election/Observe";
        add("long response", Load.stream(observe, "/v3/election/observe", name, "name: 'elected'", 1));
        add("long key", Load.stream(observe, "/v3/election/observe", name, "name: '" + Contents.LONG_LOCK + "'", 1));
    }

    private void watch(String dimension, String request, int count) {
        Message type = WatchRequest.getDefaultInstance();
        String text = "create_request {" + request + "}";
        for (Load load : Load.stream("/etcdserverpb.Watch/Watch", "/v3/watch", type, text, count)) {
            add(dimension, request.contains("start_revision") ? load.sharing(CHANGES) : load);
        }
    }

    private void etcdLeasesAndLocks() {
        String lease = "/etcdserverpb.Lease/Lease";
        etcd("", lease + "Grant /v3/lease/grant", LeaseGrantRequest.getDefaultInstance(), "TTL: 86400");
        refused(
                lease + "Revoke /v3/lease/revoke /v3/kv/lease/revoke",
                LeaseRevokeRequest.getDefaultInstance(),
                "ID: 99999");
        String timeToLive = lease + "TimeToLive /v3/lease/timetolive /v3/kv/lease/timetolive";
        Message ofLease = LeaseTimeToLiveRequest.getDefaultInstance();
        etcd("", timeToLive, ofLease, "ID: " + Contents.LEASE_OF_LONG_KEYS);
        etcd("long keys", timeToLive, ofLease, "keys: true ID: " + Contents.LEASE_OF_LONG_KEYS);
        etcd("many keys", timeToLive, ofLease, "keys: true ID: " + Contents.LEASE_OF_MANY_KEYS);
        etcd(
                "many leases",
                lease + "Leases /v3/lease/leases /v3/kv/lease/leases",
                LeaseLeasesRequest.getDefaultInstance(),
                "");

        String lock = "/v3lockpb.Lock/Lock /v3/lock/lock";
        etcd("long key", lock, LockRequest.getDefaultInstance(), "lease: 4 name: '" + KEY + "'");
        etcd("waiter", lock, LockRequest.getDefaultInstance(), "name: 'elected'", Load::waiting);
        etcd(
                "waiter with a long key",
                lock,
                LockRequest.getDefaultInstance(),
                "name: '" + Contents.LONG_LOCK + "'",
                Load::waiting);
        etcd(
                "long key",
                "/v3lockpb.Lock/Unlock /v3/lock/unlock",
                UnlockRequest.getDefaultInstance(),
                "key: '" + KEY + "'");
        String election = "/v3electionpb.Election/";
        String value = " value: '" + VALUE + "'";
        String leader = "leader {name: '" + KEY + "' key: '" + KEY + "' rev: 1}";
        etcd(
                "long value",
                election + "Campaign /v3/election/campaign",
                CampaignRequest.getDefaultInstance(),
                "name: 'elected'" + value,
                Load::waiting);
        etcd(
                "long value",
                election + "Proclaim /v3/election/proclaim",
                ProclaimRequest.getDefaultInstance(),
                leader + value,
                Load::refused);
        etcd(
                "long response",
                election + "Leader /v3/election/leader",
                LeaderRequest.getDefaultInstance(),
                "name: 'elected'");
        etcd("long keys", election + "Resign /v3/election/resign", ResignRequest.getDefaultInstance(), leader);
    }

    private void etcdAccounts() {
        String auth = "/etcdserverpb.Auth/";
        String name = "name: '" + NAME + "'";
        String role = "role: '" + NAME + "'";
        refused(
                auth + "Authenticate /v3/auth/authenticate",
                AuthenticateRequest.getDefaultInstance(),
                "password: '" + NAME + "'");
        etcd("", auth + "AuthStatus /v3/auth/status", AuthStatusRequest.getDefaultInstance(), "");
        etcd("", auth + "AuthEnable /v3/auth/enable", AuthEnableRequest.getDefaultInstance(), "");
        refused(auth + "AuthDisable /v3/auth/disable", AuthDisableRequest.getDefaultInstance(), "");
        refused(
                auth + "UserAdd /v3/auth/user/add",
                AuthUserAddRequest.getDefaultInstance(),
                "password: '" + NAME + "'"); // without a name, as hashing takes long
        refused(
                auth + "UserChangePassword /v3/auth/user/changepw",
                AuthUserChangePasswordRequest.getDefaultInstance(),
                name);
        etcd("", auth + "UserGet /v3/auth/user/get", AuthUserGetRequest.getDefaultInstance(), "name: 'mighty'");
        etcd("many users", auth + "UserList /v3/auth/user/list", AuthUserListRequest.getDefaultInstance(), "");
        refused(auth + "UserDelete /v3/auth/user/delete", AuthUserDeleteRequest.getDefaultInstance(), name);
        refused(auth + "UserGrantRole /v3/auth/user/grant", AuthUserGrantRoleRequest.getDefaultInstance(), role);
        refused(auth + "UserRevokeRole /v3/auth/user/revoke", AuthUserRevokeRoleRequest.getDefaultInstance(), role);
        refused(auth + "RoleAdd /v3/auth/role/add", AuthRoleAddRequest.getDefaultInstance(), "name: 'mighty'");
        etcd(
                "long permissions",
                auth + "RoleGet /v3/auth/role/get",
                AuthRoleGetRequest.getDefaultInstance(),
                "role: 'mighty'");
        etcd("many roles", auth + "RoleList /v3/auth/role/list", AuthRoleListRequest.getDefaultInstance(), "");
        refused(auth + "RoleDelete /v3/auth/role/delete", AuthRoleDeleteRequest.getDefaultInstance(), role);
        String keys = "key: '" + KEY + "' range_end: '" + KEY + "z'";
        etcd(
                "long keys",
                auth + "RoleGrantPermission /v3/auth/role/grant",
                AuthRoleGrantPermissionRequest.getDefaultInstance(),
                "perm {" + keys + "}",
                Load::refused);
        etcd(
                "long keys",
                auth + "RoleRevokePermission /v3/auth/role/revoke",
                AuthRoleRevokePermissionRequest.getDefaultInstance(),
                keys,
                Load::refused);
    }

    private void etcdOperations() {
        String maintenance = "/etcdserverpb.Maintenance/";
        Message empty = StatusRequest.getDefaultInstance();
        etcd("", "/etcdserverpb.Cluster/MemberList /v3/cluster/member/list", empty, "");
        etcd("", maintenance + "Status /v3/maintenance/status", empty, "");
        etcd("", maintenance + "Alarm /v3/maintenance/alarm", empty, "");
        etcd("", maintenance + "Defragment /v3/maintenance/defragment", empty, "");
        refused(
                maintenance + "HashKV /v3/maintenance/hashkv",
                HashKVRequest.getDefaultInstance(),
                "revision: 999999999");
        etcd(
                "long response",
                maintenance + "Snapshot /v3/maintenance/snapshot",
                empty,
                "",
                load -> load.sharing(MeasuredNode.BUDGET.resultBytes())); // one at a time
        refused(maintenance + "MoveLeader /v3/maintenance/transfer-leadership", empty, "");
        etcd("", "/grpc.health.v1.Health/Check /trivet.Migration/Status", empty, "");
        String records = each(
                5, " ", "records {key: 'm@' create_revision: 1 mod_revision: 1 version: 1 value: '" + VALUE + "'}");
        etcd(
                "long values",
                "/trivet.Migration/Step",
                MigrationRequest.getDefaultInstance(),
                "copy {from {} to {revision: 1} " + records + "}");
        for (String missing : List.of("Add", "Remove", "Update", "Promote")) {
            refused("/etcdserverpb.Cluster/Member" + missing, empty, "");
        }
        refused(maintenance + "Hash " + maintenance + "Downgrade", empty, "");
    }

    /** Repeats a text, in which {@code @} stands for 0, 1 and so on. */
    private static String each(int count, String separator, String text) {
        return IntStream.range(0, count)
                .mapToObj(i -> text.replace("@", String.valueOf(i)))
                .collect(joining(separator));
    }

    private void refused(String paths, Message type, String text) {
        etcd("", paths, type, text, Load::refused);
    }

    private void etcd(String dimension, String paths, Message type, String text) {
        etcd(dimension, paths, type, text, load -> load);
    }

    private void etcd(String dimension, String paths, Message type, String text, UnaryOperator<Load> outcome) {
        add(dimension, Load.etcd(paths, type, text).stream().map(outcome).toList());
    }

    private void add(String dimension, List<Load> loads) {
        loads.forEach(load -> add(dimension, load));
    }

    private void add(String dimension, Load load) {
        all.add(load.large(dimension));
    }
}
