package io.trivet.client;

import io.trivet.client.admin.ClusterHistory;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.LeaseStatus;
import io.trivet.client.admin.LockList;
import io.trivet.client.admin.LogLevels;
import io.trivet.client.admin.LogPage;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.StoreUsage;
import io.trivet.client.admin.Takeover;
import io.trivet.client.admin.Token;
import io.trivet.client.http.Transport;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of a cluster. A program needs one, for all its threads.
 *
 * <pre>{@code
 * try (TrivetClient client = TrivetClient.builder("http://10.0.0.1:8001", "http://10.0.0.2:8001").build()) {
 *     client.put("config/db", "primary=db1");
 *     client.put("config/db", "primary=db2", o -> o.ttl(Duration.ofMinutes(5)));
 *     String db = client.get("config/db").orElseThrow().text();
 * }
 * }</pre>
 *
 * <p>It asks one node, and when that fails the next. A call is repeated until its timeout is over if it had certainly no effect, or
 * cannot have a second one: reads, and writes with an idempotency key, which the client makes for each. What is still open then is an
 * {@link OutcomeUnknownException}; all other {@linkplain TrivetException failures} mean that nothing was changed.
 *
 * <p>Calls block until the response arrives. A thread that is interrupted meanwhile gets an exception, and stays interrupted. {@link #async} has the
 * calls as futures. A client runs 256 calls at once and queues 10,000; more fail.
 */
public final class TrivetClient implements AutoCloseable {
    private static final Duration FOR_EVER = Duration.ofDays(365);

    private final Transport transport;
    private final AsyncTrivetClient async;

    TrivetClient(Transport transport, Duration timeout) {
        this.transport = transport;
        this.async = new AsyncTrivetClient(transport, timeout);
    }

    /** @param nodes such as {@code http://10.0.0.1:8001}; several, as one may fail */
    public static TrivetClientBuilder builder(String... nodes) {
        return new TrivetClientBuilder(nodes);
    }

    /** The calls as futures, except {@code stream} and {@code lock}. */
    public AsyncTrivetClient async() {
        return async;
    }

    /** The record of a key, if it has one. */
    public Optional<KeyValue> get(String key) {
        return get(key, o -> {});
    }

    /** The same, stale or of the past, or once it has changed. */
    public Optional<KeyValue> get(String key, Consumer<GetOptions> options) {
        return read(async.get(key, options));
    }

    /** Writes text; returns the revision of the new record. */
    public long put(String key, String value) {
        return put(key, value, o -> {});
    }

    /** The same, on a condition, or for some time. */
    public long put(String key, String value, Consumer<WriteOptions> options) {
        return write(async.put(key, value, options));
    }

    /** The same with bytes. */
    public long put(String key, byte[] value) {
        return put(key, value, o -> {});
    }

    /** The same with options. */
    public long put(String key, byte[] value, Consumer<WriteOptions> options) {
        return write(async.put(key, value, options));
    }

    /**
     * Writes text at a new key; returns that. It is the prefix and the revision in 20 digits, so that such keys sort as they were
     * written.
     */
    public String append(String prefix, String value) {
        return write(async.append(prefix, value));
    }

    /** The same with options. */
    public String append(String prefix, String value, Consumer<WriteOptions> options) {
        return write(async.append(prefix, value, options));
    }

    /** The same with bytes. */
    public String append(String prefix, byte[] value) {
        return append(prefix, value, o -> {});
    }

    /** The same with options. */
    public String append(String prefix, byte[] value, Consumer<WriteOptions> options) {
        return write(async.append(prefix, value, options));
    }

    /** Deletes a record; returns whether there was one. */
    public boolean delete(String key) {
        return delete(key, o -> {});
    }

    /** The same on a condition. */
    public boolean delete(String key, Consumer<WriteOptions> options) {
        return write(async.delete(key, options));
    }

    /** Deletes all records of a range, at one revision; returns how many. More than 100,000, or 64 MiB of them, are refused. */
    public long delete(Range range) {
        return delete(range, o -> {});
    }

    /** The same while a lock is held, or with an idempotency key. */
    public long delete(Range range, Consumer<WriteOptions> options) {
        return write(async.delete(range, options));
    }

    /** Deletes so many records of a range, up to 100,000, from its start; returns how many there were. For ranges of any size. */
    public long deleteFirst(int records, Range range) {
        return write(async.deleteFirst(records, range));
    }

    /** The same with options. */
    public long deleteFirst(int records, Range range, Consumer<WriteOptions> options) {
        return write(async.deleteFirst(records, range, options));
    }

    /** The first page of a list, sorted by key. */
    public Page list(Range range) {
        return list(range, o -> {});
    }

    /** The same with other pages, or without values. */
    public Page list(Range range, Consumer<ListOptions> options) {
        return read(async.list(range, options));
    }

    /**
     * The next page, of the same revision. It fails with the code {@code compacted} once that revision is compacted, after five minutes or later.
     */
    public Page next(Page page) {
        return read(async.next(page));
    }

    /** All records of a range, of one revision. They are fetched a page at a time, as they are used. */
    public Stream<KeyValue> stream(Range range) {
        return stream(range, o -> {});
    }

    /** The same with options. */
    public Stream<KeyValue> stream(Range range, Consumer<ListOptions> options) {
        return Stream.iterate(
                        Optional.of(list(range, options)),
                        Optional::isPresent,
                        page -> page.filter(Page::hasMore).map(this::next))
                .flatMap(page -> page.orElseThrow().items().stream());
    }

    /** How many records a range has. */
    public long count(Range range) {
        return count(range, o -> {});
    }

    /** The same, stale or of the past. */
    public long count(Range range, Consumer<ReadOptions<?>> options) {
        return read(async.count(range, options));
    }

    /** Does several things at once, or none of them. */
    public TransactionResult transact(Transaction transaction) {
        return transact(transaction, o -> {});
    }

    /** The same while a lock is held, or with an idempotency key. */
    public TransactionResult transact(Transaction transaction, Consumer<WriteOptions> options) {
        return write(async.transact(transaction, options));
    }

    /** Runs a transaction given in the HTTP API's JSON; returns the JSON response. */
    public String transact(byte[] json) {
        return write(async.transact(json));
    }

    /** The same with options. */
    public String transact(byte[] json, Consumer<WriteOptions> options) {
        return write(async.transact(json, options));
    }

    /** Delivers all changes from now on to a listener, in another thread, until the watch is closed. */
    public Watch watch(Range range, Consumer<WatchEvent> listener) {
        return watch(range, o -> {}, listener);
    }

    /** The same from another revision on, or with what there is. */
    public Watch watch(Range range, Consumer<WatchOptions> options, Consumer<WatchEvent> listener) {
        return read(async.watch(range, options, listener));
    }

    /** A lease, which the client keeps alive. */
    public Lease lease(Duration ttl) {
        return write(async.lease(ttl));
    }

    /** All leases, without their keys. */
    public List<LeaseStatus> leases() {
        return read(async.leases());
    }

    /** A lease of any client, with its keys; empty once it has ended. */
    public Optional<LeaseStatus> leaseStatus(String id) {
        return read(async.leaseStatus(id));
    }

    /** Restarts the TTL of any client's lease, once; returns false if the lease no longer exists. */
    public boolean renewLease(String id) {
        return write(async.renewLease(id));
    }

    /** Ends a lease of any client, and deletes its records; returns whether there was one. */
    public boolean endLease(String id) {
        return write(async.endLease(id));
    }

    /** Waits for a lock, however long that takes. First come, first served. */
    public Lock lock(String key) {
        return lock(key, o -> {});
    }

    /** Waits for a lock, with a value that others see, another TTL or a lease. */
    public Lock lock(String key, Consumer<LockOptions> options) {
        return tryLock(key, FOR_EVER, options).orElseThrow();
    }

    /** Waits for a lock for at most this time, which may be zero. Empty if another client still holds it. */
    public Optional<Lock> tryLock(String key, Duration wait) {
        return tryLock(key, wait, o -> {});
    }

    /** The same with options. */
    public Optional<Lock> tryLock(String key, Duration wait, Consumer<LockOptions> options) {
        return write(async.tryLock(key, wait, options));
    }

    /** The first 100 locks and elections in a range that the token may read, with their holders and waiters. */
    public LockList locks(Range range) {
        return locks(range, o -> {});
    }

    /** The same with another limit, or as a stale read. The other options are only for records. */
    public LockList locks(Range range, Consumer<ListOptions> options) {
        return read(async.locks(range, options));
    }

    /** What fills the store: the 20 largest prefixes, of two levels after this one. The node scans all their keys, for up to a minute. */
    public StoreUsage usage(String prefix) {
        return read(async.usage(prefix));
    }

    /**
     * The same with another depth and limit.
     *
     * @param depth how many levels of prefixes, each up to the next slash: 0 to 20
     * @param limit how many prefixes in all: 1 to 200
     */
    public StoreUsage usage(String prefix, int depth, int limit) {
        return usage(prefix, depth, limit, o -> {});
    }

    /** The same, also as a stale read. It cannot read a past revision. */
    public StoreUsage usage(String prefix, int depth, int limit, Consumer<ReadOptions<?>> options) {
        return read(async.usage(prefix, depth, limit, options));
    }

    /** The members, and who leads, as one node finds it. Each node is asked once, until one knows a leader. */
    public ClusterStatus status() {
        return read(async.status());
    }

    /** The timeline that an archiver has last reported to the responding node; empty if none has. It needs no quorum. */
    public Optional<String> archiveTimeline() {
        return read(async.archiveTimeline());
    }

    /**
     * Adds a node, which has a vote once it has caught up.
     *
     * @param raft its address for the other nodes, such as {@code 10.0.0.4:7001}
     * @param http its address for clients
     */
    public void addMember(String id, String raft, String http) {
        write(async.addMember(id, raft, http));
    }

    /**
     * Adds a node that has all data and never votes.
     *
     * @param raft its address for the other nodes
     * @param http its address for clients
     */
    public void addObserver(String id, String raft, String http) {
        write(async.addObserver(id, raft, http));
    }

    /** Gives an observer a vote. */
    public void promoteMember(String id) {
        write(async.promoteMember(id));
    }

    /** Makes a node an observer, which has no vote. */
    public void demoteMember(String id) {
        write(async.demoteMember(id));
    }

    /** Changes the address at which clients are told to find a node. All members must run 0.9.0 or later. */
    public void updateMember(String id, String http) {
        write(async.updateMember(id, http));
    }

    /** Removes a node, which has no vote afterwards. */
    public void removeMember(String id) {
        write(async.removeMember(id));
    }

    /** Makes another node the leader. */
    public void transferLeadership(String id) {
        write(async.transferLeadership(id));
    }

    /**
     * Has all members read their files and compare their replicas now. Returns as soon as they have begun, with the log index of the check.
     * {@link #status} has the progress and the result of each member.
     */
    public long check() {
        return write(async.check());
    }

    /**
     * What {@link #takeOver} would do now; changes nothing, and takes a few seconds. It fails with the code {@code majority_answers} while
     * the cluster can elect a leader.
     */
    public Takeover takeoverPlan() {
        return read(async.takeoverPlan());
    }

    /**
     * Makes the members that answer a cluster of their own, after the quorum is lost. Writes that only the lost members have are missing
     * there. It returns when that is decided, and the cluster serves a few seconds later. The same call again returns the same takeover.
     * After the code {@code not_settled}, call it again.
     *
     * @param lost all members that do not answer; they are left out for ever
     */
    public Takeover takeOver(List<String> lost) {
        return write(async.takeOver(lost));
    }

    /** What makes the load of the node that answers. */
    public NodeLoad load() {
        return read(async.load());
    }

    /** The load of the node that responds, followed by the last report of each other member. It needs no quorum. */
    public List<NodeLoad> clusterLoad() {
        return read(async.clusterLoad());
    }

    /** The metrics of all members and the leader changes of the last hour, as the node that responds has recorded them. */
    public ClusterHistory history() {
        return read(async.history());
    }

    /** The same, but only after this time. */
    public ClusterHistory history(Instant after) {
        return read(async.history(after));
    }

    /** The log levels of the node that answers. */
    public LogLevels logLevels() {
        return read(async.logLevels());
    }

    /**
     * Changes a log level of one node for some time, and returns all that it has then.
     *
     * @param logger such as {@code io.trivet}, or the name in a log line
     * @param level {@code OFF}, {@code ERROR}, {@code WARN}, {@code INFO}, {@code DEBUG} or {@code TRACE}
     */
    public LogLevels changeLogLevel(String logger, String level, Duration ttl) {
        return write(async.changeLogLevel(logger, level, ttl));
    }

    /** Has one node log at its configured levels again. */
    public LogLevels restoreLogLevels() {
        return write(async.restoreLogLevels());
    }

    /**
     * Makes a token that lasts for ever. It works through every node at once.
     *
     * @param name for people; may be empty
     */
    public Token.Created createToken(String name, Permission... allow) {
        return write(async.createToken(name, allow));
    }

    /** Makes a token that ends once this has passed. */
    public Token.Created createToken(String name, Duration ttl, Permission... allow) {
        return write(async.createToken(name, ttl, allow));
    }

    /** All tokens but that of the configuration. */
    public List<Token> tokens() {
        return read(async.tokens());
    }

    /** A token, unless it has ended. */
    public Optional<Token> token(String id) {
        return read(async.token(id));
    }

    /** The token that this client has. */
    public Token ownToken() {
        return read(async.ownToken());
    }

    /** Has a token allow this from now on, and nothing else. Its watches end. */
    public Token changeToken(String id, Permission... allow) {
        return write(async.changeToken(id, allow));
    }

    /** Ends a token, through every node; returns whether there was one. */
    public boolean deleteToken(String id) {
        return write(async.deleteToken(id));
    }

    /**
     * Writes a backup of the whole store, which {@code bin/restore} understands; returns its revision. If this fails, what was written is
     * none. The stream stays open.
     */
    public long backup(OutputStream out) {
        return read(async.backup(out));
    }

    /** The same from a node that may say nothing for so long; it reads all of its data before it sends any. */
    public long backup(OutputStream out, Duration patience) {
        return read(async.backup(out, patience));
    }

    /**
     * Writes a backup of what a node has, also without a quorum. Returns for how long before it writes may be missing; empty if the node
     * has had no leader since its start.
     */
    public Optional<Duration> staleBackup(OutputStream out, Duration patience) {
        return read(async.staleBackup(out, patience));
    }

    /**
     * Reads about 4 MiB of a node's log, for an archive. Fails with the code {@code compacted} when that node no longer has the entries;
     * another member may.
     *
     * @param after an index; empty for that of the node's last write
     * @param isStale whether to take what the node has, also without a quorum. Otherwise the pages up to the first without more have every
     *     write that was acknowledged before this call
     * @param timeout for all attempts; a node may be silent for a third of it. A page that keeps coming may take longer
     */
    public LogPage log(OptionalLong after, boolean isStale, Duration timeout) {
        return read(async.log(after, isStale, timeout));
    }

    /**
     * Reports to one node how far an archive is complete, for its status and alerts. Needs no quorum. A node ignores the report unless it is
     * of that {@linkplain LogPage#incarnation incarnation}.
     *
     * @param age every write that was acknowledged until so long ago can be restored; null if the caller cannot vouch for the archive
     */
    public void reportArchive(String incarnation, @Nullable Duration age, Duration timeout) {
        write(async.reportArchive(incarnation, age, timeout));
    }

    /** Also reports the archive's timeline, unless it is null. Nodes before 0.9.0 refuse one with the status 400. */
    public void reportArchive(String incarnation, @Nullable String timeline, @Nullable Duration age, Duration timeout) {
        write(async.reportArchive(incarnation, timeline, age, timeout));
    }

    /** Has one node forget the archive, after archiving was stopped on purpose. Call it for each node. */
    public void forgetArchive() {
        write(async.forgetArchive());
    }

    private static <T> T read(CompletableFuture<T> answer) {
        return await(answer, e -> new TrivetException("interrupted before the answer came", 0, "", e));
    }

    private static <T> T write(CompletableFuture<T> answer) {
        return await(
                answer,
                e -> new OutcomeUnknownException("interrupted before the answer came; it may have been done", e));
    }

    private static <T> T await(
            CompletableFuture<T> answer, Function<InterruptedException, TrivetException> interrupted) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (answer.cancel(false)) {
                throw interrupted.apply(e);
            }
            return await(answer, interrupted); // it came at that moment, and may be a lock that has to be released
        } catch (ExecutionException e) {
            throw failure(e);
        }
    }

    /** With the trace of the thread that has called, and not of the one that got the answer. */
    private static RuntimeException failure(ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        if (cause instanceof TrivetException exception) {
            exception.fillInStackTrace();
            return exception;
        }
        return new IllegalStateException(cause);
    }

    /** For what is tried alone, as it comes to pass by itself too. */
    static void awaitQuietly(CompletableFuture<?> answer) {
        try {
            answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            return;
        }
    }

    /** Cancels all calls and watches. Leases and locks are lost at once, and expire after their TTL. */
    @Override
    public void close() {
        transport.close();
    }
}
