package io.trivet.server.cli.training;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Compare;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.StatusRequest;
import io.trivet.etcd.StatusResponse;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.SocketFactory;

/**
 * The calls of a Kubernetes API server, over etcd's API: see {@code store.go} in
 * {@code k8s.io/apiserver/pkg/storage/etcd3}.
 */
final class KubernetesWorkload implements Workload {
    private static final int OBJECTS = 60;
    private static final int PAGE = 500;
    private static final int MAX_OBJECT_BYTES = 2_500;

    /** The objects that all passes list: more than two pages. */
    private static final int PODS = 1_200;

    private static final String POD_PREFIX = "/registry/pods/default/";
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final List<URI> nodes;
    private final SocketFactory tls;
    private final String token;
    private final List<GrpcConnection> connections = new ArrayList<>();
    private int calls;

    /** @param tls opens connections with TLS; each node gets one with and one without */
    KubernetesWorkload(List<URI> nodes, SocketFactory tls, String token) {
        this.nodes = nodes;
        this.tls = tls;
        this.token = token;
    }

    @Override
    public void pass(String prefix) throws IOException {
        try {
            for (URI node : nodes) {
                connections.add(new GrpcConnection(node, SocketFactory.getDefault(), token));
                connections.add(new GrpcConnection(node, tls, token));
            }
            use("/registry/configmaps/" + prefix);
        } finally {
            for (GrpcConnection connection : connections) {
                connection.close();
            }
            connections.clear();
        }
    }

    private void use(String prefix) throws IOException {
        long revision = range(all(POD_PREFIX).setCountOnly(true)).getHeader().getRevision();
        createPods();
        for (String kind : List.of(prefix, POD_PREFIX, "/registry/secrets/", "/registry/nodes/")) {
            watch(kind, revision + 1);
        }
        create(prefix);
        for (int i = 0; i < OBJECTS; i += 3) {
            update(prefix + i);
        }
        list(prefix, 0);
        list(POD_PREFIX, ThreadLocalRandom.current().nextInt(4) == 0 ? 0 : PAGE);
        for (int i = 0; i < OBJECTS; i++) {
            delete(prefix + i);
        }
        next().call("Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
    }

    /** Picks connections round-robin, as etcd's client does. */
    private GrpcConnection next() {
        return connections.get(calls++ % connections.size());
    }

    private void watch(String prefix, long revision) throws IOException {
        RangeRequest.Builder range = all(prefix);
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .setStartRevision(revision)
                .setPrevKv(true)
                .setProgressNotify(true);
        next().stream(
                "Watch/Watch", WatchRequest.newBuilder().setCreateRequest(watch).build());
    }

    /** Creates the missing pods, several in each transaction. Only the first pass finds any missing. */
    private void createPods() throws IOException {
        for (long have = range(all(POD_PREFIX).setLimit(1)).getCount(); have < PODS; ) {
            TxnRequest.Builder pods = TxnRequest.newBuilder();
            for (int i = 0; i < GrpcConnection.MAX_REQUEST_BYTES / (MAX_OBJECT_BYTES + 100); i++) {
                pods.addSuccess(put(POD_PREFIX + have++, 0));
            }
            transact(pods.build());
        }
    }

    /** Creates objects. Some are created concurrently, and some have a lease, as Kubernetes events do. */
    private void create(String prefix) throws IOException {
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(3_660).build();
        long lease = next().call("Lease/LeaseGrant", grant, LeaseGrantResponse.parser())
                .getID();
        List<TxnRequest> together = new ArrayList<>();
        for (int i = 0; i < OBJECTS; i++) {
            together.add(ifUnchanged(prefix + i, 0, put(prefix + i, i % 10 == 0 ? lease : 0)));
            if (i < OBJECTS / 2 || i % 3 == 2) {
                next().call("KV/Txn", together, TxnResponse.parser());
                together.clear();
            }
        }
        transact(ifUnchanged(prefix + 1, 0, put(prefix + 1, 0))); // it exists
        range(one(prefix + "missing"));
    }

    /** Now and then an API server has an old revision in its cache, and learns the new one from the conflict. */
    private void update(String key) throws IOException {
        long revision = revisionOf(key);
        if (ThreadLocalRandom.current().nextInt(5) == 0) {
            transact(ifUnchanged(key, revision - 1, put(key, 0)));
        }
        change(key, revision, put(key, 0));
    }

    private void delete(String key) throws IOException {
        DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        change(key, revisionOf(key), RequestOp.newBuilder().setRequestDeleteRange(delete));
    }

    private void change(String key, long revision, RequestOp.Builder change) throws IOException {
        if (!transact(ifUnchanged(key, revision, change)).getSucceeded()) {
            throw new IOException(key + " no longer has revision " + revision);
        }
    }

    private long revisionOf(String key) throws IOException {
        RangeResponse found = range(one(key));
        if (found.getKvsCount() == 0) {
            throw new IOException(key + " is missing");
        }
        return found.getKvs(0).getModRevision();
    }

    /** Reads all pages at the revision of the first, while an object changes. */
    private void list(String prefix, int limit) throws IOException {
        RangeRequest.Builder request = all(prefix).setLimit(limit);
        RangeResponse page = range(request);
        request.setRevision(page.getHeader().getRevision());
        while (page.getMore()) {
            String pod = POD_PREFIX + ThreadLocalRandom.current().nextInt(PODS);
            next().call("KV/Put", put(pod, 0).getRequestPut(), PutResponse.parser());
            page = range(
                    request.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO)));
        }
    }

    private RangeResponse range(RangeRequest.Builder request) throws IOException {
        return next().call("KV/Range", request.build(), RangeResponse.parser());
    }

    private TxnResponse transact(TxnRequest request) throws IOException {
        return next().call("KV/Txn", request, TxnResponse.parser());
    }

    /** @param revision 0 for an object that must not exist */
    private static TxnRequest ifUnchanged(String key, long revision, RequestOp.Builder change) {
        TxnRequest.Builder request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(change);
        if (revision != 0) {
            request.addFailure(RequestOp.newBuilder().setRequestRange(one(key)));
        }
        return request.build();
    }

    private static RequestOp.Builder put(String key, long lease) {
        byte[] object = new byte[ThreadLocalRandom.current().nextInt(50, MAX_OBJECT_BYTES)];
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(object))
                        .setLease(lease));
    }

    private static RangeRequest.Builder one(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    /** @param prefix ends with a slash, which is followed by 0 in ASCII */
    private static RangeRequest.Builder all(String prefix) {
        return one(prefix).setRangeEnd(ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0"));
    }
}
