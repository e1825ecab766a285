package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.connection.HeldResponse;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Problem;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.WaitingClient;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** etcd's errors, and the mapping from each {@link Problem} to one of them. */
public final class EtcdErrors {
    public static final GrpcStatus EMPTY_KEY = invalid("key is not provided");
    public static final GrpcStatus KEY_NOT_FOUND = invalid("key not found");
    public static final GrpcStatus VALUE_PROVIDED = invalid("value is provided");
    public static final GrpcStatus LEASE_PROVIDED = invalid("lease is provided");
    public static final GrpcStatus TOO_MANY_OPERATIONS = invalid("too many operations in txn request");
    public static final GrpcStatus UNKNOWN_COMPARISON = invalid("unknown comparison");
    public static final GrpcStatus DUPLICATE_KEY = invalid("duplicate key given in txn request");
    public static final GrpcStatus INVALID_SORT = invalid("invalid sort option");
    public static final GrpcStatus TOO_LARGE = invalid("request is too large");
    public static final GrpcStatus NO_USER = invalid("user name is empty");
    public static final GrpcStatus LOGIN_FAILED = invalid("authentication failed, invalid user ID or password");
    public static final GrpcStatus NO_ROLE = invalid("role name is empty");
    public static final GrpcStatus NO_PERMISSION = invalid("permission not given");
    public static final GrpcStatus INVALID_MANAGEMENT = invalid("invalid auth management");
    public static final GrpcStatus ROOT_USER_MISSING = failed("root user does not exist");
    public static final GrpcStatus ROOT_ROLE_MISSING = failed("root user does not have root role");
    public static final GrpcStatus USER_EXISTS = failed("user name already exists");
    public static final GrpcStatus USER_NOT_FOUND = failed("user name not found");
    public static final GrpcStatus ROLE_EXISTS = failed("role name already exists");
    public static final GrpcStatus ROLE_NOT_FOUND = failed("role name not found");
    public static final GrpcStatus ROLE_NOT_GRANTED = failed("role is not granted to the user");
    public static final GrpcStatus PERMISSION_NOT_GRANTED = failed("permission is not granted to the role");
    static final GrpcStatus INVALID_TOKEN = of(Code.UNAUTHENTICATED, "invalid auth token");
    public static final GrpcStatus AUTH_IS_OFF = of(Code.FAILED_PRECONDITION, "authentication is not enabled");
    public static final GrpcStatus PERMISSION_DENIED = of(Code.PERMISSION_DENIED, "permission denied");
    public static final GrpcStatus COMPACTED = of(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted");
    public static final GrpcStatus FUTURE_REVISION =
            of(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision");
    public static final GrpcStatus LEASE_NOT_FOUND = of(Code.NOT_FOUND, "requested lease not found");
    static final GrpcStatus LEASE_EXISTS = of(Code.FAILED_PRECONDITION, "lease already exists");
    public static final GrpcStatus NEGATIVE_LEASE = invalid("the ID of a lease must not be negative");
    public static final GrpcStatus TTL_TOO_LARGE = of(Code.OUT_OF_RANGE, "too large lease TTL");
    static final GrpcStatus NO_SPACE = of(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
    public static final GrpcStatus TOO_MANY_REQUESTS = of(Code.RESOURCE_EXHAUSTED, "too many requests");
    static final GrpcStatus TOO_LONG_FOR_JSON =
            of(Code.RESOURCE_EXHAUSTED, "the response is too long for JSON; set a limit");

    /** Closes a stream in a way that makes its client reopen it. */
    public static final GrpcStatus TOO_MANY_PENDING = of(Code.UNAVAILABLE, "too many messages are pending");

    public static final GrpcStatus NO_LEADER = of(Code.UNAVAILABLE, "no leader");

    /** What etcd's nodes return before they have joined the cluster. */
    static final GrpcStatus STARTING = of(Code.UNAVAILABLE, "not capable");

    static final GrpcStatus STOPPED = of(Code.UNAVAILABLE, "server stopped");
    static final GrpcStatus TIMED_OUT = of(Code.UNAVAILABLE, "request timed out");
    public static final GrpcStatus BAD_TRANSFEREE = of(Code.FAILED_PRECONDITION, "bad leader transferee");

    /** etcd cancels a watch with these texts. */
    public static final GrpcStatus EMPTY_WATCH = new GrpcStatus(Code.INVALID_ARGUMENT, "mvcc: watcher range is empty");

    public static final GrpcStatus DUPLICATE_WATCH =
            new GrpcStatus(Code.INVALID_ARGUMENT, "mvcc: duplicate watch ID provided on the WatchStream");

    /** etcd's own servers for locks and elections have no codes for these. */
    public static final GrpcStatus SESSION_EXPIRED = new GrpcStatus(Code.UNKNOWN, "mutex: session is expired");

    public static final GrpcStatus NOT_ELECTED = new GrpcStatus(Code.UNKNOWN, "election: not leader");
    public static final GrpcStatus NOBODY_ELECTED = new GrpcStatus(Code.UNKNOWN, "election: no leader");
    public static final GrpcStatus NO_LEADER_KEY = new GrpcStatus(Code.UNKNOWN, "\"leader\" field must be provided");

    public static final GrpcStatus ALARMS_ARE_AUTOMATIC =
            new GrpcStatus(Code.UNIMPLEMENTED, "Trivet raises alarms by itself, while a disk is full");

    /** gRPC's own error for a health check of a named service. */
    public static final GrpcStatus UNKNOWN_SERVICE = new GrpcStatus(Code.NOT_FOUND, "unknown service");

    /** Used only for a client that has disconnected. */
    private static final GrpcStatus CANCELLED = of(Code.UNAVAILABLE, "request canceled");

    /**
     * How much longer etcd's nodes wait for a leader before they report that there is none. Clients of the gateway try
     * another node only when they get no response: Patroni does so after 3 s, and would make PostgreSQL read-only after
     * 10 s of no-leader responses.
     */
    private static final Duration LEADERLESS_WAIT = Duration.ofSeconds(5);

    /** Begins the error of a write that exceeds a quota. It is not etcd's error of a full store, which would mean the whole cluster. */
    private static final String OVER_QUOTA = "etcdserver: quota exceeded: ";

    private EtcdErrors() {}

    private static GrpcStatus invalid(String text) {
        return of(Code.INVALID_ARGUMENT, text);
    }

    private static GrpcStatus failed(String text) {
        return of(Code.FAILED_PRECONDITION, text);
    }

    private static GrpcStatus of(Code code, String text) {
        return new GrpcStatus(code, "etcdserver: " + text);
    }

    /**
     * Maps a failure to etcd's status.
     *
     * @param hasToken whether the request had a token
     */
    public static GrpcStatus status(Throwable failure, boolean hasToken) {
        if (Threads.unwrap(failure) instanceof StatusException e) {
            return e.status();
        } else if (WaitingClient.isDeparture(failure)) {
            return CANCELLED;
        }
        Problem problem = ErrorResponses.of(failure);
        return switch (problem.code()) {
            case "empty_key" -> EMPTY_KEY;
            case "value_too_large", "key_too_long", "range_too_large", "answer_too_large" -> TOO_LARGE;
            case "too_many_operations" -> TOO_MANY_OPERATIONS;
            case "unauthenticated" -> hasToken ? INVALID_TOKEN : NO_USER;
            case "forbidden" -> PERMISSION_DENIED;
            case "compacted" -> COMPACTED;
            case "future_revision" -> FUTURE_REVISION;
            case "lease_not_found" -> LEASE_NOT_FOUND;
            case "lease_exists" -> LEASE_EXISTS;
            case "key_not_found" -> KEY_NOT_FOUND;
            case "out_of_space" -> NO_SPACE;
            case "quota_exceeded" -> new GrpcStatus(Code.RESOURCE_EXHAUSTED, OVER_QUOTA + problem.detail());
            case "overloaded", "rate_exceeded", "body_timeout" -> TOO_MANY_REQUESTS;
            case "no_leader" -> NO_LEADER;
            case "starting" -> STARTING;
            case "stopping" -> STOPPED;
            case "outcome_unknown", "timeout" -> TIMED_OUT;
            case "no_such_route" -> new GrpcStatus(Code.UNIMPLEMENTED, problem.detail());
            default -> of(code(problem.status()), problem.detail());
        };
    }

    /**
     * The status that closes a stream that this node cannot serve. After any code but UNAVAILABLE, clients do not
     * reopen their watches.
     */
    public static GrpcStatus forNextNode(GrpcStatus status) {
        return new GrpcStatus(Code.UNAVAILABLE, status.text());
    }

    /** Maps a failed login to etcd's error: a wrong secret is reported as a wrong password. */
    public static Throwable login(Throwable failure) {
        return ErrorResponses.isRefusal(failure) ? LOGIN_FAILED.exception() : Threads.unwrap(failure);
    }

    /** The HTTP status that Trivet's own API would return. */
    public static int httpStatus(GrpcStatus status) {
        if (status.text().startsWith(OVER_QUOTA)) {
            return 507;
        } else if (status.equals(NOBODY_ELECTED)) {
            return 404;
        } else if (status.equals(SESSION_EXPIRED) || status.equals(NOT_ELECTED)) {
            return 409;
        } else if (status.equals(NO_LEADER_KEY)) {
            return 400;
        }
        return status.equals(NO_USER) || status.equals(LOGIN_FAILED)
                ? 401
                : status.code().httpStatus();
    }

    private static Code code(int httpStatus) {
        return switch (httpStatus) {
            case 404 -> Code.NOT_FOUND;
            case 409, 412 -> Code.FAILED_PRECONDITION;
            case 501 -> Code.UNIMPLEMENTED;
            case 503 -> Code.UNAVAILABLE;
            default -> httpStatus < 500 ? Code.INVALID_ARGUMENT : Code.INTERNAL;
        };
    }

    /** A gRPC response without a message, whose status is in the headers. */
    public static Response grpc(GrpcStatus status) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", GrpcMessages.MEDIA_TYPE);
        headers.putAll(GrpcMessages.trailers(status));
        return Response.empty(200, headers);
    }

    /**
     * The code for a status in JSON. Overload is reported as UNAVAILABLE: clients then try another node, whereas they
     * would give up after a 429.
     */
    static Code codeInJson(GrpcStatus status) {
        return status.equals(TOO_MANY_REQUESTS) ? Code.UNAVAILABLE : status.code();
    }

    /** Holds back the response of a node that cannot serve. Must be called before any of it is sent. */
    public static void holdInJson(HttpServerExchange exchange, GrpcStatus status) {
        if (status.equals(NO_LEADER) || status.equals(STARTING)) {
            HeldResponse.hold(exchange, LEADERLESS_WAIT);
        }
    }

    /** The gateway's JSON response for a status. */
    public static Response json(GrpcStatus status) {
        Code code = codeInJson(status);
        ObjectNode body = Json.object()
                .put("error", status.text())
                .put("code", code.number())
                .put("message", status.text());
        return Response.json(code.httpStatus(), Map.of(), body);
    }
}
