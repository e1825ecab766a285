package io.trivet.server.http.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorFormat;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.http.message.Response;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.xnio.IoUtils;

/**
 * Decides which requests belong in the audit log, and records them before their response is sent: all that may change
 * something, refusals, backups, some {@link AuditedPolls}, and optionally every other read of data. Thread-safe; no method
 * blocks.
 */
public final class RequestAudit {
    private static final Set<String> READ_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<Integer> REFUSALS = Set.of(401, 403, 429);

    private static final AttachmentKey<Boolean> IS_READ = AttachmentKey.create(Boolean.class);
    private static final AttachmentKey<Boolean> IS_BACKUP = AttachmentKey.create(Boolean.class);

    private final AuditLog log;
    private final Predicate<String> isDataPath;
    private final AuditedPolls polls;

    /** @param isDataPath whether a path is one of those that read data */
    public RequestAudit(Scheduler scheduler, AuditLog log, Predicate<String> isDataPath) {
        this.polls = new AuditedPolls(scheduler);
        this.log = log;
        this.isDataPath = isDataPath;
    }

    /**
     * Must be called once the route of a request is known.
     *
     * @param mayWrite whether it may change something
     * @param isForBackups whether it needs the permission for backups
     * @throws ProblemException 503 when the request could not be recorded now, and has to be
     */
    public void admit(HttpServerExchange exchange, String path, boolean mayWrite, boolean isForBackups) {
        String method = exchange.getRequestMethod().toString();
        // In etcd's API a POST may be a read, and the GET of a WebSocket a write.
        boolean isRead = EtcdApi.has(path) ? !mayWrite : READ_METHODS.contains(method);
        exchange.putAttachment(IS_READ, isRead);
        exchange.putAttachment(IS_BACKUP, isForBackups && !AuditedPolls.has(method, path));
        if (log.isRefusing() && isRecorded(exchange, isRead, path, 200)) {
            throw ErrorResponses.auditUnavailable();
        }
    }

    private boolean isRecorded(HttpServerExchange exchange, boolean isRead, String path, int status) {
        String method = exchange.getRequestMethod().toString();
        return !isRead
                || REFUSALS.contains(status)
                || Boolean.TRUE.equals(exchange.getAttachment(IS_BACKUP))
                || (AuditedPolls.has(method, path) && status < 400)
                || (log.hasReads() && isDataPath.test(path) && !method.equals("OPTIONS"));
    }

    /**
     * Records a request, and sends its response: at once or, if the log is required, only after its success is on disk.
     *
     * @param path the path as it was sent
     * @param status shows whether the request succeeded or was refused
     * @param errors formats the error if the request could not be recorded
     * @param send may be called on another thread
     */
    public void recordAndSend(
            HttpServerExchange exchange,
            Caller caller,
            String path,
            Response response,
            int status,
            ErrorFormat errors,
            Consumer<Response> send) {
        String method = exchange.getRequestMethod().toString();
        boolean isRead = Objects.requireNonNullElse(exchange.getAttachment(IS_READ), READ_METHODS.contains(method));
        boolean isPoll = AuditedPolls.has(method, path) && status < 400;
        if (!isRecorded(exchange, isRead, path, status) || (isPoll && polls.hasRecentLine(caller, path))) {
            send.accept(response);
            return;
        }
        CompletableFuture<Void> recorded = log.append(lines(exchange, caller, method, path, response, status));
        if (isPoll) {
            recorded = recorded.thenRun(() -> polls.recorded(caller, path));
        }
        if (status >= 400 || (recorded.isDone() && !recorded.isCompletedExceptionally())) {
            send.accept(response);
            return;
        }
        recorded.whenComplete((done, failure) -> Threads.execute(exchange.getIoThread(), () -> {
            if (failure == null) {
                send.accept(response);
            } else {
                withhold(exchange, response, !isRead, errors, send);
            }
        }));
    }

    /** A client must not learn of a success that is not recorded. */
    private static void withhold(
            HttpServerExchange exchange,
            Response response,
            boolean write,
            ErrorFormat errors,
            Consumer<Response> send) {
        Body body = response.body();
        if (body == null || body instanceof Body.Whole) {
            send.accept(
                    errors.response(write ? ErrorResponses.notRecorded() : ErrorResponses.auditUnavailable(), write));
        } else {
            send.accept(response); // the body releases what it holds once sending fails
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    private List<byte[]> lines(
            HttpServerExchange exchange, Caller caller, String method, String path, Response response, int status) {
        List<byte[]> lines = new ArrayList<>();
        for (AuditSubject subject : subjects(exchange, path, status)) {
            ObjectNode line = log.line().put("address", caller.address().getHostAddress());
            if (!caller.token().isEmpty()) {
                line.put("token_id", caller.token()).put("token_name", caller.name());
            }
            line.put("method", method).put("path", AuditSubject.place(path));
            line.setAll(subject.fields());
            line.put("status", status);
            addResult(line, response.headers());
            lines.add(Json.asciiLine(line));
        }
        return lines;
    }

    private List<AuditSubject> subjects(HttpServerExchange exchange, String path, int status) {
        boolean hasReads = log.hasReads() || REFUSALS.contains(status);
        List<AuditSubject> subjects = AuditSubject.of(exchange, path).stream()
                .filter(subject -> hasReads || !subject.isRead())
                .toList();
        return subjects.isEmpty() ? List.of(AuditSubject.none()) : subjects;
    }

    private static void addResult(ObjectNode line, Map<String, String> headers) {
        if (headers.containsKey("Kv-Revision")) {
            line.put("revision", Long.parseLong(headers.get("Kv-Revision")));
        }
        if (headers.containsKey("Kv-Deleted")) {
            line.put("deleted", Long.parseLong(headers.get("Kv-Deleted")));
        }
        if (headers.containsKey("Location")) {
            line.put("location", headers.get("Location"));
        }
        if (headers.containsKey("Idempotency-Replayed")) {
            line.put("replayed", true);
        }
    }
}
