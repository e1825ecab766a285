package io.trivet.server.http.migration;

import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.SnapshotRequest;
import io.trivet.etcd.SnapshotResponse;
import io.trivet.server.auth.Authorization;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.etcdfile.EtcdAccounts;
import io.trivet.server.etcdfile.EtcdSnapshot;
import io.trivet.server.failure.Failure;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.GatewayJson;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.response.BackupResponse;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.service.BackupService;
import io.trivet.server.service.BackupService.Backup;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * {@code Maintenance/Snapshot}: a backup that etcd can restore. Unlike in etcd, it needs a quorum: the call has no way
 * to ask for stale data, or to tell the client that it got some.
 */
public final class SnapshotCall {
    private static final int BLOB_BYTES = 128 << 10;
    private static final GrpcStatus NO_LEADER = new GrpcStatus(
            GrpcStatus.Code.UNAVAILABLE,
            "this node has no leader, so it may lack writes; ask another node, or save what it has with trivet snapshot save --stale");
    private static final GrpcStatus NO_ROOT = new GrpcStatus(
            GrpcStatus.Code.FAILED_PRECONDITION,
            "etcd would restore this snapshot with authentication off, as it cannot use the user root; run etcdctl user add root"
                    + " and user grant-role root root, or user passwd root if the user exists");

    private static final GrpcStatus NO_USERS = new GrpcStatus(
            GrpcStatus.Code.FAILED_PRECONDITION,
            "etcd would restore this snapshot with authentication off, as it has no tokens; run etcdctl user add root,"
                    + " user grant-role root root and auth enable first, or save a backup with trivet snapshot save");

    private final BackupService backups;
    private final boolean hasRootToken;
    private final TokenService tokens;
    private final ResponseLimits limits;

    public SnapshotCall(Services services, NodeConfig config) {
        this.hasRootToken = config.auth().isOn();
        this.backups = services.backups();
        this.tokens = services.tokens();
        this.limits = new ResponseLimits(services.scheduler(), config.http().idleTimeout());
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
        Authorization authorization = request.authorization();
        return backups.begin(request.linearizable())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failure.causeOf(failure) == Failure.Cause.NO_LEADER ? NO_LEADER.exception() : failure))
                .thenApply(backup -> BackupResponse.allowed(backup, authorization))
                .thenApply(this::requireAuthenticationKept)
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

    /** Refuses while the response has not begun. {@link EtcdSnapshot} could only abort it. */
    private Backup requireAuthenticationKept(Backup backup) {
        Accounts all = tokens.known();
        if ((hasRootToken || all.isOn()) && !EtcdAccounts.closeEtcd(all)) {
            backup.close();
            throw (all.usersEnabled() ? NO_ROOT : NO_USERS).exception();
        }
        return backup;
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
