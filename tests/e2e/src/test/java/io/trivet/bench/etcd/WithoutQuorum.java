package io.trivet.bench.etcd;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.StatusResponse;
import io.trivet.etcd.TxnResponse;
import io.trivet.testing.Poll;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds out which calls the last of three members serves. */
final class WithoutQuorum {
    /** etcd 3.4 ignores the field. */
    static final String LINEARIZABLE_MEMBERS = "MemberList linearizable: true";

    /** etcd reads its own state, although the client has not asked for that. */
    static final String ONLY_COMPARISONS = "Txn compare { key: 'a' target: VERSION version: 1 }";

    static final String REFUSED = "refused";

    /** etcd lets a call wait for 7 s. */
    private static final int SECONDS = 5;

    private static final String STALE = "{ request_range { key: 'a' serializable: true } }";

    private static final List<String> CALLS = List.of(
            "Range key: 'a'",
            "Range key: 'a' serializable: true",
            "Put key: 'b'",
            "DeleteRange key: 'b'",
            "Compact revision: 2",
            "Txn ",
            "Txn success " + STALE,
            "Txn compare { key: 'a' } success " + STALE + " failure " + STALE,
            "Txn success " + STALE + " failure { request_range { key: 'a' } }",
            "Txn success " + STALE + " failure { request_put { key: 'b' } }",
            "Txn success { request_txn { success " + STALE + " } }",
            ONLY_COMPARISONS,
            "Watch create_request { key: 'a' }",
            "LeaseGrant TTL: 60",
            "LeaseRevoke ID: 8",
            "LeaseKeepAlive ID: 7",
            "LeaseTimeToLive ID: 7",
            "LeaseLeases ",
            "MemberList ",
            LINEARIZABLE_MEMBERS,
            "Status ",
            "Alarm ",
            "Defragment ",
            "HashKV ",
            "Check ",
            "UserAdd name: 'u' password: 'p'",
            "Lock name: 'l' lease: 7",
            "Campaign name: 'e' lease: 7",
            "Leader name: 'e'");

    /** These are made again by a client that requires a leader. */
    private static final List<String> LOCAL_CALLS =
            List.of("Range key: 'a' serializable: true", "LeaseLeases ", "MemberList ", "Status ");

    private WithoutQuorum() {}

    /** @param stopOthers stops all members but the first */
    static Map<String, String> served(List<URI> members, Runnable stopOthers) {
        try (Clients clients = new Clients(members)) {
            Channel last = clients.member(0);
            Clients.call(last, "LeaseGrant", "ID: 7 TTL: 600");
            Clients.call(last, "Put", "key: 'a' value: '1' lease: 7");
            Clients.call(last, "Range", "key: 'a'");
            stopOthers.run();
            Poll.until("it has no leader", () -> ((StatusResponse) Clients.call(last, "Status", "")).getLeader() == 0);

            Metadata wantsLeader = new Metadata();
            wantsLeader.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
            Channel strict = ClientInterceptors.intercept(last, MetadataUtils.newAttachHeadersInterceptor(wantsLeader));
            Map<String, CompletableFuture<String>> outcomes = new TreeMap<>();
            CALLS.forEach(call -> outcomes.put(call, begin(last, call)));
            LOCAL_CALLS.forEach(call -> outcomes.put("hasleader " + call, begin(strict, call)));

            Map<String, String> served = new TreeMap<>();
            outcomes.forEach((call, outcome) -> served.put(call, outcome.join().equals("OK") ? "served" : REFUSED));
            TxnResponse read = (TxnResponse) Clients.call(last, "Txn", "success " + STALE);
            served.put(
                    "the value",
                    read.getResponses(0).getResponseRange().getKvs(0).getValue().toStringUtf8());
            served.put(
                    "the leases",
                    ((LeaseLeasesResponse) Clients.call(last, "LeaseLeases", ""))
                            .getLeasesList()
                            .toString());
            return served;
        }
    }

    private static CompletableFuture<String> begin(Channel client, String call) {
        String[] words = call.split(" ", 2);
        return Clients.pending(client, words[0], words[1], SECONDS);
    }
}
