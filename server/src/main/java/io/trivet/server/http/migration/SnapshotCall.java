package io.trivet.server.http.migration;

import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.SnapshotRequest;
import io.trivet.etcd.SnapshotResponse;
import io.trivet.server.auth.Authorization;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.answer.BackupResponse;
import io.trivet.server.http.answer.ResponseLimits;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.GatewayJson;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.migration.EtcdSnapshot;
import io.trivet.server.service.BackupService;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.ReadOptions.Consistency;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code Maintenance/Snapshot}: a backup that etcd can restore. As in etcd, a node that has lost its quorum sends what
 * it has. A node that is catching up does not, as its store may be empty.
 */
public final class SnapshotCall {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCall.class);
    private static final int BLOB_BYTES = 128 << 10;

    private final BackupService backups;
    private final ClusterService cluster;
    private final ResponseLimits limits;

    /** @param idleTimeout how long a client may read nothing */
    public SnapshotCall(Services services, Duration idleTimeout) {
        this.backups = services.backups();
        this.cluster = services.cluster();
        this.limits = new ResponseLimits(services.scheduler(), idleTimeout);
    }

    public void addTo(EtcdMethods methods) {
        EtcdService maintenance = new EtcdService("etcdserverpb.Maintenance", "/v3/maintenance/", Rule.BACKUP, 1024);
        methods.add(
                maintenance.read("Snapshot", "snapshot"),
                SnapshotRequest.getDefaultInstance(),
                (request, asked) -> snapshot(request, GrpcMessages.MEDIA_TYPE, GrpcMessages::encode),
                (request, asked) -> snapshot(request, Json.MEDIA_TYPE, GatewayJson::streamed));
    }

    private CompletableFuture<Response> snapshot(
            Request request, String mediaType, Function<Message, byte[]> encoding) {
        ClusterService.Health health = cluster.readiness();
        boolean isStale = !health.ok() && cluster.hasLostLeader();
        if (isStale) {
            LOG.warn("a snapshot for etcd may lack the latest writes, as this node is {}", health.reason());
        }
        Authorization authorization = request.authorization();
        return backups.begin(isStale ? Consistency.STALE : Consistency.LINEARIZABLE, request.timeout())
                .thenApply(backup -> BackupResponse.allowed(backup, authorization))
                .thenApply(backup -> new Response(200, Map.of(), mediaType, new Body.Pushed(exchange -> {
                    if (mediaType.equals(GrpcMessages.MEDIA_TYPE)) {
                        GrpcMessages.endWith(exchange, GrpcStatus.OK);
                    }
                    BackupResponse.send(
                            exchange,
                            backup,
                            out -> backup.convert(records -> write(new EtcdSnapshot(records), out, encoding)),
                            authorization,
                            limits);
                })));
    }

    private static void write(EtcdSnapshot snapshot, OutputStream out, Function<Message, byte[]> encoding)
            throws IOException {
        OutputStream blobs = new BufferedOutputStream(new Blobs(out, snapshot.bytes(), encoding), BLOB_BYTES);
        snapshot.writeTo(blobs);
        blobs.flush();
    }

    /** Sends what is written as messages. */
    private static final class Blobs extends OutputStream {
        private final OutputStream out;
        private final Function<Message, byte[]> encoding;
        private long left;

        Blobs(OutputStream out, long bytes, Function<Message, byte[]> encoding) {
            this.out = out;
            this.left = bytes;
            this.encoding = encoding;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += BLOB_BYTES) {
                int count = Math.min(BLOB_BYTES, length - done);
                left -= count;
                out.write(encoding.apply(SnapshotResponse.newBuilder()
                        .setRemainingBytes(left)
                        .setBlob(UnsafeByteOperations.unsafeWrap(bytes, offset + done, count))
                        .build()));
            }
        }
    }
}
