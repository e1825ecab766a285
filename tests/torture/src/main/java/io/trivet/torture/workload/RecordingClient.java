package io.trivet.torture.workload;

import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.RecordCalls;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.client.WriteResult;
import io.trivet.torture.history.History;
import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import io.trivet.torture.history.OperationBuilder;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of one node that records all its calls and their responses in a {@link History}, and also reports responses
 * there that break the contract. The values of a key must be unique. Usable by any thread.
 */
public final class RecordingClient {

    private static final Set<Integer> WRITE_STATUSES = Set.of(201, 204, 412, 503, 504, 507);
    private static final Set<Integer> READ_STATUSES = Set.of(200, 404, 503, 504);

    private final int process;
    private final String node;
    private final KvClient client;
    private final RecordCalls records;
    private final History history;

    /**
     * Creates a client of the node with this id.
     *
     * @param process the number of the client in the history
     */
    public RecordingClient(int process, String node, KvClient client, History history) {
        this(process, node, client, client, history);
    }

    /** @param records makes the calls on single records, in place of the client itself */
    public RecordingClient(int process, String node, KvClient client, RecordCalls records, History history) {
        this.process = process;
        this.node = node;
        this.client = client;
        this.records = records;
        this.history = history;
    }

    /** Creates a client of a node, for histories in which the client does not matter. */
    public RecordingClient(Endpoint node, History history) {
        this(0, node, history);
    }

    /** Creates a client of a node. */
    public RecordingClient(int process, Endpoint node, History history) {
        this(process, node.id(), node.client(), history);
    }

    /** The id of the node. */
    public String node() {
        return node;
    }

    /**
     * Puts a value.
     *
     * @throws IllegalArgumentException when the condition is a revision whose value is not in the history
     */
    public CompletableFuture<Reply> putAsync(String key, String value, WriteOptions options) {
        Operation put = options.condition() == WriteOptions.ANY
                ? asked(key, Kind.WRITE).value(value).build()
                : asked(key, Kind.CAS).exchange(expected(key, options), value).build();
        return records.putAsync(key, value, options).thenApply(reply -> recordWrite(put, reply));
    }

    /**
     * Deletes a key.
     *
     * @throws IllegalArgumentException when the condition is a revision whose value is not in the history
     */
    public CompletableFuture<Reply> deleteAsync(String key, WriteOptions options) {
        Operation delete = options.condition() == WriteOptions.ANY
                ? asked(key, Kind.DELETE).build()
                : asked(key, Kind.CAS).exchange(expected(key, options), null).build();
        return records.deleteAsync(key, options).thenApply(reply -> recordWrite(delete, reply));
    }

    /** Reads a key. */
    public CompletableFuture<Reply> getAsync(String key, ReadOptions options) {
        Operation read = askedToRead(key, options);
        return records.getAsync(key, options).thenApply(reply -> recordRead(read, reply, Reply.Response::text));
    }

    /** As {@link #putAsync}, but waits. */
    public Reply put(String key, String value, WriteOptions options) {
        return putAsync(key, value, options).join();
    }

    /** As {@link #deleteAsync}, but waits. */
    public Reply delete(String key, WriteOptions options) {
        return deleteAsync(key, options).join();
    }

    /** As {@link #getAsync}, but waits. */
    public Reply get(String key, ReadOptions options) {
        return getAsync(key, options).join();
    }

    /** Checks whether a key exists, and waits for the response. */
    public Reply head(String key, ReadOptions options) {
        Operation read = askedToRead(key, options);
        return client.headAsync(key, options)
                .thenApply(reply -> recordRead(read, reply, response -> null))
                .join();
    }

    /** Puts a value with {@code POST /set}, and waits. */
    public Reply setMessage(String key, String value) {
        Operation put = asked(key, Kind.WRITE).value(value).build();
        return client.setMessageAsync(key, value)
                .thenApply(reply -> recordWrite(put, reply))
                .join();
    }

    /** Reads a key with {@code GET /get}, and waits. */
    public Reply getMessage(String key) {
        Operation read = asked(key, Kind.READ).build();
        return client.getMessageAsync(key)
                .thenApply(reply -> recordRead(read, reply, Reply.Response::message))
                .join();
    }

    private OperationBuilder asked(String key, Kind kind) {
        return Operation.asked(process, node, key, kind, System.nanoTime());
    }

    private Operation askedToRead(String key, ReadOptions options) {
        return asked(key, Kind.READ)
                .scope(options.stale(), options.revision(), options.minRevision())
                .build();
    }

    private @Nullable String expected(String key, WriteOptions options) {
        if (options.condition() == WriteOptions.ABSENT) {
            return null;
        }
        String value = history.value(key, options.condition());
        if (value == null) {
            throw new IllegalArgumentException(
                    "nobody knows the value of " + key + " at revision " + options.condition());
        }
        return value;
    }

    private Reply recordWrite(Operation write, Reply reply) {
        long now = System.nanoTime();
        OperationBuilder edit = write.edit().ended(outcome(reply.writeResult()), now);
        if (reply instanceof Reply.Response response) {
            inspectWrite(write, response);
            if (response.status() == 412) {
                edit.succeeded(false)
                        .revisions(response.etag(), response.storeRevision())
                        .ended(Outcome.OK, now);
            } else if (response.ok()) {
                acknowledge(edit, write, response);
            }
        }
        history.add(edit.build());
        return reply;
    }

    private static void acknowledge(OperationBuilder edit, Operation write, Reply.Response response) {
        long changed = write.result() == null || response.etag() == 0 ? response.storeRevision() : response.etag();
        boolean removed = response.deleted() != 0;
        switch (write.op()) {
            case CAS -> edit.succeeded(true).revisions(changed, response.storeRevision());
            case DELETE -> edit.found(removed).revisions(removed ? changed : 0, response.storeRevision());
            case WRITE, READ -> edit.revisions(changed, response.storeRevision());
        }
    }

    private static Outcome outcome(WriteResult result) {
        return switch (result) {
            case APPLIED -> Outcome.OK;
            case NOT_APPLIED -> Outcome.FAIL;
            case UNKNOWN -> Outcome.UNKNOWN;
        };
    }

    /** Reads the value from a response; null if the response does not show it. */
    private interface Shown {
        @Nullable String in(Reply.Response response);
    }

    private Reply recordRead(Operation read, Reply reply, Shown value) {
        long now = System.nanoTime();
        if (!(reply instanceof Reply.Response response) || (response.status() != 200 && response.status() != 404)) {
            boolean isCompacted = reply.status() == 410 && history.mayBeCompacted(read.atRevision());
            if (reply instanceof Reply.Response response
                    && !READ_STATUSES.contains(response.status())
                    && !isCompacted) {
                complain(read, response, "an answer outside the contract");
            }
            history.add(read.edit().ended(Outcome.FAIL, now).build());
            return reply;
        }
        boolean found = response.status() == 200;
        if (response.storeRevision() == 0 && found) {
            complain(read, response, "no Kv-Revision");
        } else if (found && response.etag() == 0) {
            complain(read, response, "no ETag");
        }
        history.add(read.edit()
                .value(found ? value.in(response) : null)
                .found(found)
                .revisions(response.etag(), response.storeRevision())
                .ended(Outcome.OK, now)
                .build());
        return reply;
    }

    private void inspectWrite(Operation write, Reply.Response response) {
        if (!WRITE_STATUSES.contains(response.status()) && !(response.status() == 200 && write.op() == Kind.WRITE)) {
            complain(write, response, "an answer outside the contract");
        } else if (response.status() == 412 && write.op() != Kind.CAS) {
            complain(write, response, "412 without a condition");
        } else if ((response.status() == 503 || response.status() == 507)
                && !Objects.equals(response.outcome(), "not_applied")) {
            complain(write, response, response.status() + " without \"outcome\":\"not_applied\"");
        } else if (response.status() == 504 && !Objects.equals(response.outcome(), "unknown")) {
            complain(write, response, "504 without \"outcome\":\"unknown\"");
        } else if (response.ok() && response.deleted() != 0 && response.storeRevision() == 0) {
            complain(write, response, "acknowledged without a revision");
        }
    }

    private void complain(Operation operation, Reply.Response response, String what) {
        String kind =
                what + " (status " + response.status() + (response.code() == null ? "" : " " + response.code()) + ")";
        String text = response.ok() ? "" : " " + response.text();
        history.complain(kind, operation + " was answered " + response + text);
    }
}
