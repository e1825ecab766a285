package io.trivet.server.http.v1;

import io.trivet.server.auth.Authorization;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.response.BackupResponse;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.service.BackupService;
import io.trivet.server.service.BackupService.Backup;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/snapshot}: the whole store as one file. */
public final class SnapshotHandler {
    private final BackupService backups;
    private final ResponseLimits limits;

    public SnapshotHandler(BackupService backups, ResponseLimits limits) {
        this.backups = backups;
        this.limits = limits;
    }

    public CompletableFuture<Response> get(Request request) {
        ReadOptions options = request.readOptions();
        Authorization authorization = request.authorization();
        return backups.begin(options)
                .thenApply(backup ->
                        response(BackupResponse.allowed(backup, authorization), options.consistency(), authorization));
    }

    private Response response(Backup backup, Consistency consistency, Authorization authorization) {
        CheckpointManifest manifest = backup.manifest();
        String name = manifest.clusterId() + "-" + manifest.revision() + ".trivet";
        Map<String, String> headers = KvHandler.readHeaders(manifest.revision(), consistency, backup.staleness());
        headers.put("Content-Disposition", "attachment; filename=\"" + name + "\"");
        Body body = new Body.Pushed(exchange -> {
            exchange.setResponseContentLength(backup.length());
            BackupResponse.send(exchange, backup, backup::writeTo, authorization, limits);
        });
        return new Response(200, headers, "application/octet-stream", body);
    }
}
