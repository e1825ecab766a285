package io.trivet.client;

import static io.trivet.client.AsyncTrivetClient.filled;
import static io.trivet.client.Blocking.read;
import static io.trivet.client.Blocking.write;

import io.trivet.client.admin.ClusterHistory;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.LeaseStatus;
import io.trivet.client.admin.LockList;
import io.trivet.client.admin.LogLevels;
import io.trivet.client.admin.LogPage;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Quota;
import io.trivet.client.admin.StoreUsage;
import io.trivet.client.admin.Takeover;
import io.trivet.client.admin.Token;
import io.trivet.client.http.Transport;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of a cluster. It is thread-safe, and a program needs only one.
 *
 * <pre>{@code
 * try (TrivetClient client = TrivetClient.builder("http://10.0.0.1:8001", "http://10.0.0.2:8001").build()) {
 *     client.put("config/db", "primary=db1");
 *     client.put("config/db", "primary=db2", o -> o.ttl(Duration.ofMinutes(5)));
 *     String db = client.get("config/db").orElseThrow().text();
 * }
 * }</pre>
 *
 * <p>It uses one node, and fails over to the next. It retries a call until the timeout, if that is safe. Writes carry an idempotency key, so
 * they are applied at most once. A write without a response by then throws {@link OutcomeUnknownException}. After any other
 * {@link TrivetException}, nothing has changed.
 *
 * <p>Calls block until the response arrives. A thread that is interrupted meanwhile gets an exception, and stays interrupted. {@link #async}
 * has the calls as futures. A client runs 256 calls at once and queues 10,000; more fail.
 *
 * <p>It needs only its own threads, and not the common pool. They are daemons, so they do not keep the JVM running.
 */
public final class TrivetClient implements AutoCloseable {
    private final Transport transport;
    private final AsyncTrivetClient async;

    /** The calls behind the blocking methods. Their futures need no callback thread. */
    private final AsyncTrivetClient calls;

    private final Recipes recipes;

    TrivetClient(Transport transport, Duration timeout) {
        this.transport = transport;
        this.async = new AsyncTrivetClient(transport, timeout, transport.callbacks());
        this.calls = new AsyncTrivetClient(transport, timeout, null);
        this.recipes = new Recipes(calls, transport, timeout);
    }

    /**
     * Returns a builder for a client of these nodes.
     *
     * @param nodes URLs such as {@code http://10.0.0.1:8001}. Pass several, so that the client can fail over
     */
    public static TrivetClientBuilder builder(String... nodes) {
        return new TrivetClientBuilder(nodes);
    }

    /** Returns the same calls as futures, except {@code stream}, {@code lock} and the recipes. */
    public AsyncTrivetClient async() {
        return async;
    }

    /** Returns a key's record, or empty if it has none. */
    public Optional<KeyValue> get(String key) {
        return get(key, o -> {});
    }

    /** Returns a key's record, with options such as a stale read, a past revision or a wait for a change. */
    public Optional<KeyValue> get(String key, Consumer<GetOptions> options) {
        return read(calls.get(key, options));
    }

    /** Writes text, and returns the revision of the new record. */
    public long put(String key, String value) {
        return put(key, value, o -> {});
    }

    /** Writes text, with options such as a condition or a TTL. Returns the revision of the new record. */
    public long put(String key, String value, Consumer<WriteOptions> options) {
        return write(calls.put(key, value, options));
    }

    /** Writes bytes, and returns the revision of the new record. */
    public long put(String key, byte[] value) {
        return put(key, value, o -> {});
    }

    /** Writes bytes, with options such as a condition or a TTL. Returns the revision of the new record. */
    public long put(String key, byte[] value, Consumer<WriteOptions> options) {
        return write(calls.put(key, value, options));
    }

    /**
     * Writes text at a new key, and returns that key. It is the prefix and the revision in 20 digits, so such keys sort in the order of
     * their writes.
     */
    public String append(String prefix, String value) {
        return write(calls.append(prefix, value));
    }

    /** Appends text as {@link #append(String, String)} does, with options such as a TTL. */
    public String append(String prefix, String value, Consumer<WriteOptions> options) {
        return write(calls.append(prefix, value, options));
    }

    /** Appends bytes as {@link #append(String, String)} does. */
    public String append(String prefix, byte[] value) {
        return append(prefix, value, o -> {});
    }

    /** Appends bytes as {@link #append(String, String)} does, with options such as a TTL. */
    public String append(String prefix, byte[] value, Consumer<WriteOptions> options) {
        return write(calls.append(prefix, value, options));
    }

    /** Deletes a record, and returns whether it existed. */
    public boolean delete(String key) {
        return delete(key, o -> {});
    }

    /** Deletes a record, with options such as a condition. Returns whether it existed. */
    public boolean delete(String key, Consumer<WriteOptions> options) {
        return write(calls.delete(key, options));
    }

    /** Deletes all records of a range at one revision, and returns their number. More than 100,000 records or 64 MiB are refused. */
    public long delete(Range range) {
        return delete(range, o -> {});
    }

    /** Deletes a range as {@link #delete(Range)} does, with options such as a lock or an idempotency key. */
    public long delete(Range range, Consumer<WriteOptions> options) {
        return write(calls.delete(range, options));
    }

    /**
     * Deletes the first records of a range, and returns their number. Repeat it to delete a range of any size.
     *
     * @param records the maximum number, up to 100,000
     */
    public long deleteFirst(int records, Range range) {
        return write(calls.deleteFirst(records, range));
    }

    /** Deletes the first records of a range, with options such as a lock or an idempotency key. Returns their number. */
    public long deleteFirst(int records, Range range, Consumer<WriteOptions> options) {
        return write(calls.deleteFirst(records, range, options));
    }

    /** Returns the first page of a range, sorted by key. */
    public Page list(Range range) {
        return list(range, o -> {});
    }

    /** Returns the first page of a range, with options such as the page size or the order. */
    public Page list(Range range, Consumer<ListOptions> options) {
        return read(calls.list(range, options));
    }

    /**
     * Returns the next page, at the same revision. It fails with the code {@code compacted} once that revision is compacted, which takes at
     * least five minutes by default, or the cluster was restored or replaced.
     *
     * @throws IllegalArgumentException if this is the last page
     */
    public Page next(Page page) {
        return read(calls.next(page));
    }

    /** Returns all records of a range, at one revision. The stream fetches a page whenever it needs one. */
    public Stream<KeyValue> stream(Range range) {
        return stream(range, o -> {});
    }

    /** Returns all records of a range as {@link #stream(Range)} does, with options such as the page size or the order. */
    public Stream<KeyValue> stream(Range range, Consumer<ListOptions> options) {
        return Stream.iterate(
                        Optional.of(list(range, options)),
                        Optional::isPresent,
                        page -> page.filter(Page::hasMore).map(this::next))
                .flatMap(page -> page.orElseThrow().items().stream());
    }

    /** Returns the first page of a key's changes, newest first, with their times and authors. */
    public History history(String key) {
        return history(key, o -> {});
    }

    /** Returns the first page of a key's changes, with options such as the page size. */
    public History history(String key, Consumer<HistoryOptions> options) {
        return read(calls.history(key, options));
    }

    /** Returns the first page of the changes of all keys with a prefix, newest first. */
    public History historyOfPrefix(String prefix) {
        return historyOfPrefix(prefix, o -> {});
    }

    /** Returns the first page of the changes under a prefix, with options such as the page size. */
    public History historyOfPrefix(String prefix, Consumer<HistoryOptions> options) {
        return read(calls.historyOfPrefix(prefix, options));
    }

    /**
     * Returns the next page, with older changes. It fails with the code {@code compacted} if the cluster was restored or replaced.
     *
     * @throws IllegalArgumentException if this is the last page
     */
    public History next(History page) {
        return read(calls.next(page));
    }

    /** Returns the number of records in a range. */
    public long count(Range range) {
        return count(range, o -> {});
    }

    /** Returns the number of records in a range, with options such as a stale read or a past revision. */
    public long count(Range range, Consumer<ReadOptions<?>> options) {
        return read(calls.count(range, options));
    }

    /** Applies a transaction atomically. */
    public TransactionResult transact(Transaction transaction) {
        return transact(transaction, o -> {});
    }

    /** Applies a transaction atomically, with options such as a lock or an idempotency key. */
    public TransactionResult transact(Transaction transaction, Consumer<WriteOptions> options) {
        return write(calls.transact(transaction, options));
    }

    /** Applies a transaction given in the HTTP API's JSON, and returns the JSON response. */
    public String transact(byte[] json) {
        return write(calls.transact(json));
    }

    /** Applies a transaction given in JSON, with options such as a lock or an idempotency key. Returns the JSON response. */
    public String transact(byte[] json, Consumer<WriteOptions> options) {
        return write(calls.transact(json, options));
    }

    /** Delivers all later changes of a range to a listener, on a callback thread, until the watch is closed. */
    public Watch watch(Range range, Consumer<WatchEvent> listener) {
        return watch(range, o -> {}, listener);
    }

    /** Watches a range, with options such as a past revision or the existing records. Those arrive after this returns. */
    public Watch watch(Range range, Consumer<WatchOptions> options, Consumer<WatchEvent> listener) {
        return read(calls.watch(range, options, listener));
    }

    /** Creates a lease, which the client keeps alive until it is closed. */
    public Lease lease(Duration ttl) {
        return write(calls.lease(ttl));
    }

    /** Returns all leases, without their keys. */
    public List<LeaseStatus> leases() {
        return read(calls.leases());
    }

    /** Returns any client's lease with its keys, or empty if it has expired or was revoked. */
    public Optional<LeaseStatus> leaseStatus(String id) {
        return read(calls.leaseStatus(id));
    }

    /** Restarts the TTL of any client's lease, once. Returns false if the lease no longer exists. */
    public boolean renewLease(String id) {
        return write(calls.renewLease(id));
    }

    /** Revokes any client's lease, which deletes its records. Returns whether it existed. */
    public boolean endLease(String id) {
        return write(calls.endLease(id));
    }

    /** Waits for a lock, however long that takes. Waiters get it in the order of their arrival. */
    public Lock lock(String key) {
        return lock(key, o -> {});
    }

    /** Waits for a lock, with options such as a value that others see, another TTL or a lease. */
    public Lock lock(String key, Consumer<LockOptions> options) {
        return tryLock(key, Lock.FOR_EVER, options).orElseThrow();
    }

    /** Waits for a lock for at most this time, which may be zero. Returns empty if another client still holds it. */
    public Optional<Lock> tryLock(String key, Duration wait) {
        return tryLock(key, wait, o -> {});
    }

    /** Waits for a lock for at most this time, with options such as a value, another TTL or a lease. */
    public Optional<Lock> tryLock(String key, Duration wait, Consumer<LockOptions> options) {
        return write(calls.tryLock(key, wait, options));
    }

    /**
     * Enters a leader election, and returns at once. The task runs on the election's thread whenever this process leads.
     *
     * @param key the same for all candidates
     * @param value what others see while this process leads, such as its address
     * @param task this process leads until it returns. It must end when it is interrupted
     */
    public Election elect(String key, String value, Lock.Task<?> task) {
        return elect(key, value, o -> {}, task);
    }

    /** Enters a leader election as {@link #elect(String, String, Lock.Task)} does, with another TTL or with listeners. */
    public Election elect(String key, String value, Consumer<ElectionOptions> options, Lock.Task<?> task) {
        return Election.start(recipes, key, value, filled(new ElectionOptions(), options), task);
    }

    /**
     * Writes a record that exists while this process lives, and replaces any earlier record at the key. It returns once the record exists.
     *
     * @throws TrivetException if this first write is refused, or does not succeed within the client's timeout
     * @throws IllegalStateException if this client has an open registration with the same key and TTL
     */
    public Registration register(String key, String value) {
        return register(key, value, o -> {});
    }

    /** Registers a record as {@link #register(String, String)} does, with another TTL or with listeners. */
    public Registration register(String key, String value, Consumer<RegistrationOptions> options) {
        return Registration.open(recipes, key, value, filled(new RegistrationOptions(), options));
    }

    /**
     * Loads a range into a local cache, which then follows all changes. It returns once the cache is complete.
     *
     * @throws TrivetException if this first load is refused, or gets no further for the client's timeout
     */
    public Cache cache(Range range) {
        return cache(range, o -> {});
    }

    /** Caches a range as {@link #cache(Range)} does, with listeners or another limit of staleness. */
    public Cache cache(Range range, Consumer<CacheOptions> options) {
        return Cache.open(recipes, range, filled(new CacheOptions(), options));
    }

    /** Returns the first 100 locks and elections in a range that the token may read, with their holders and waiters. */
    public LockList locks(Range range) {
        return locks(range, o -> {});
    }

    /** Returns locks and elections, with another limit or as a stale read. The other options apply only to records. */
    public LockList locks(Range range, Consumer<ListOptions> options) {
        return read(calls.locks(range, options));
    }

    /**
     * Returns what fills the store: the 20 largest prefixes, up to two levels below this one. The node scans all their keys, for up to a
     * minute.
     */
    public StoreUsage usage(String prefix) {
        return read(calls.usage(prefix));
    }

    /**
     * Returns what fills the store, with another depth and limit.
     *
     * @param depth the number of levels of prefixes, each up to the next slash: 0 to 20
     * @param limit the number of prefixes in total: 1 to 200
     */
    public StoreUsage usage(String prefix, int depth, int limit) {
        return usage(prefix, depth, limit, o -> {});
    }

    /** Returns what fills the store, with options such as a stale read. It cannot read a past revision. */
    public StoreUsage usage(String prefix, int depth, int limit, Consumer<ReadOptions<?>> options) {
        return read(calls.usage(prefix, depth, limit, options));
    }

    /** Returns the quotas of the prefixes that the token may read, sorted by prefix. */
    public List<Quota> quotas() {
        return read(calls.quotas());
    }

    /**
     * Limits the current records under a prefix, and replaces its earlier limits. A write that would grow it beyond them fails with the code
     * {@code quota_exceeded}. It needs {@code admin}.
     *
     * @param maxBytes the limit on the total length of keys and values; null for none
     * @param maxKeys the limit on the number of records; null for none. One of the two is required
     */
    public Quota setQuota(String prefix, @Nullable Long maxBytes, @Nullable Long maxKeys) {
        return write(calls.setQuota(prefix, maxBytes, maxKeys));
    }

    /** Removes the quota of a prefix, and returns whether it had one. It needs {@code admin}. */
    public boolean removeQuota(String prefix) {
        return write(calls.removeQuota(prefix));
    }

    /** Returns the members and the leader, as one node sees them. Each node is tried once, until one knows a leader. */
    public ClusterStatus status() {
        return read(calls.status());
    }

    /**
     * Adds a node, which becomes a voter once it has caught up.
     *
     * @param raft its address for the other nodes, such as {@code 10.0.0.4:7001}
     * @param http its address for clients
     */
    public void addMember(String id, String raft, String http) {
        write(calls.addMember(id, raft, http));
    }

    /**
     * Adds an observer: a node that has all data and never votes.
     *
     * @param raft its address for the other nodes
     * @param http its address for clients
     */
    public void addObserver(String id, String raft, String http) {
        write(calls.addObserver(id, raft, http));
    }

    /** Makes an observer a voter. */
    public void promoteMember(String id) {
        write(calls.promoteMember(id));
    }

    /** Makes a voter an observer. */
    public void demoteMember(String id) {
        write(calls.demoteMember(id));
    }

    /** Changes a member's advertised address for clients. */
    public void updateMember(String id, String http) {
        write(calls.updateMember(id, http));
    }

    /** Removes a node from the cluster. */
    public void removeMember(String id) {
        write(calls.removeMember(id));
    }

    /** Makes this member the leader. */
    public void transferLeadership(String id) {
        write(calls.transferLeadership(id));
    }

    /**
     * Starts an integrity check: all members verify their files and compare their replicas. Returns the log index of the check at once.
     * {@link #status} has the progress and the result of each member.
     */
    public long check() {
        return write(calls.check());
    }

    /**
     * Returns what {@link #takeOver} would do now. It changes nothing, and takes a few seconds. It fails with the code
     * {@code majority_answers} while the cluster can elect a leader.
     */
    public Takeover takeoverPlan() {
        return read(calls.takeoverPlan());
    }

    /**
     * Forms a new cluster of the reachable members, after the quorum is lost. <b>Writes that only the lost members have are lost.</b> It
     * returns once the takeover is decided, and the cluster serves a few seconds later. A repeated call returns the same takeover. After the
     * code {@code not_settled}, call it again.
     *
     * @param lost the IDs of all unreachable members, which are excluded for ever
     */
    public Takeover takeOver(List<String> lost) {
        return write(calls.takeOver(lost));
    }

    /** Returns the busiest clients and prefixes of the responding node. */
    public NodeLoad load() {
        return read(calls.load());
    }

    /** Returns the load of the responding node, followed by the last report of each other member. It needs no quorum. */
    public List<NodeLoad> clusterLoad() {
        return read(calls.clusterLoad());
    }

    /** Returns the metrics of all members and the leader changes of the last hour, as the responding node has recorded them. */
    public ClusterHistory history() {
        return read(calls.history());
    }

    /** Returns the part of {@link #history()} after this time. */
    public ClusterHistory history(Instant after) {
        return read(calls.history(after));
    }

    /** Returns the log levels of the responding node. */
    public LogLevels logLevels() {
        return read(calls.logLevels());
    }

    /**
     * Changes a log level of the responding node for some time, and returns all its levels.
     *
     * @param logger such as {@code io.trivet}, or the name in a log line
     * @param level {@code OFF}, {@code ERROR}, {@code WARN}, {@code INFO}, {@code DEBUG} or {@code TRACE}
     * @param ttl how long the change lasts
     */
    public LogLevels changeLogLevel(String logger, String level, Duration ttl) {
        return write(calls.changeLogLevel(logger, level, ttl));
    }

    /** Resets the responding node to its configured log levels, and returns them. */
    public LogLevels restoreLogLevels() {
        return write(calls.restoreLogLevels());
    }

    /**
     * Creates a token that never expires. All nodes accept it at once.
     *
     * @param name a label for operators; may be empty
     */
    public Token.Created createToken(String name, Permission... allow) {
        return write(calls.createToken(name, allow));
    }

    /** Creates a token that expires after this time. */
    public Token.Created createToken(String name, Duration ttl, Permission... allow) {
        return write(calls.createToken(name, ttl, allow));
    }

    /** Returns all tokens except the root token of the configuration. */
    public List<Token> tokens() {
        return read(calls.tokens());
    }

    /** Returns a token, or empty if it has expired or was revoked. */
    public Optional<Token> token(String id) {
        return read(calls.token(id));
    }

    /** Returns the token that this client uses. */
    public Token ownToken() {
        return read(calls.ownToken());
    }

    /** Replaces a token's permissions. Its open watches are closed, and reconnect with the new permissions. */
    public Token changeToken(String id, Permission... allow) {
        return write(calls.changeToken(id, allow));
    }

    /** Revokes a token, and returns whether it existed. */
    public boolean deleteToken(String id) {
        return write(calls.deleteToken(id));
    }

    /**
     * Makes every member require tokens, even one whose configuration has no root token. The cluster does that by itself once all members
     * run with one. Needs the root token.
     */
    public void requireTokens() {
        write(calls.requireTokens());
    }

    /** Undoes {@link #requireTokens}, so that a member without a root token lets every client in. Needs the root token. */
    public void clearTokenRequirement() {
        write(calls.clearTokenRequirement());
    }

    /**
     * Writes a backup of the whole store, for {@code trivet restore}, and returns its revision. After a failure, discard what was written.
     * The stream stays open.
     */
    public long backup(OutputStream out) {
        return read(calls.backup(out));
    }

    /**
     * Writes a backup as {@link #backup(OutputStream)} does.
     *
     * @param patience how long the node may send nothing; 10 minutes by default. It reads all its data before it sends any
     */
    public long backup(OutputStream out, Duration patience) {
        return read(calls.backup(out, patience));
    }

    /**
     * Writes a backup of one node's own data, which needs no quorum.
     *
     * @param patience how long the node may send nothing
     * @return its staleness: it may lack the writes of this last period. Empty if the node has had no leader since its start
     */
    public Optional<Duration> staleBackup(OutputStream out, Duration patience) {
        return read(calls.staleBackup(out, patience));
    }

    /**
     * Reads about 4 MiB of a node's Raft log, for an archiver. It fails with the code {@code compacted} if that node no longer has the entries;
     * another member may.
     *
     * @param after the log index after which to read; empty for the index of the node's last write
     * @param isStale whether to read the node's own log, which needs no quorum. Otherwise the pages up to the first without
     *     {@link LogPage#hasMore} have every write that was acknowledged before this call
     * @param timeout for all attempts; a node may be silent for a third of it. A page that keeps arriving may take longer
     */
    public LogPage log(OptionalLong after, boolean isStale, Duration timeout) {
        return read(calls.log(after, isStale, timeout));
    }

    /**
     * Reports an archive's age to one node, for its status and alerts. It needs no quorum.
     *
     * @param incarnation the archived cluster's {@link LogPage#incarnation}. A node with another one ignores the report
     * @param timeline the timeline that the archiver writes; null if it has none yet
     * @param age every write that was acknowledged longer ago than this can be restored; null if the caller cannot guarantee that
     */
    public void reportArchive(String incarnation, @Nullable String timeline, @Nullable Duration age, Duration timeout) {
        write(calls.reportArchive(incarnation, timeline, age, timeout));
    }

    /** Clears one node's archive status and alerts, after archiving was stopped on purpose. Call it for each node. */
    public void forgetArchive() {
        write(calls.forgetArchive());
    }

    /**
     * Cancels all calls, and closes all watches and recipes, without waiting. Leases, locks, registrations and leaderships are no longer
     * renewed, and may remain in the cluster until their TTL is over. Close them first to release them at once.
     */
    @Override
    public void close() {
        transport.close();
    }
}
