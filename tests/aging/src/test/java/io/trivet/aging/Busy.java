package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Lock;
import io.trivet.client.Operation;
import io.trivet.client.Range;
import io.trivet.client.Transaction;
import io.trivet.client.TrivetClient;
import io.trivet.client.Watch;
import io.trivet.client.admin.Permission;
import io.trivet.server.Node;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Three voters with TLS, tokens, an audit log and an archive. All that a day creates is deleted or expires. */
final class Busy implements Profile {
    // Each of these is per year.
    private static final int CREATIONS = 1_000_000;
    private static final int LEASES = 100_000;
    private static final int ABORTED_CONNECTIONS = 50_000;
    private static final int CANCELS = 20_000;
    private static final int TRANSFERS = 1_000;
    private static final int REPLACED_MEMBERS = 50;

    private static final int KEYS_PER_TRANSACTION = 50;
    private static final int CALLS_IN_FLIGHT = 16;
    private static final int RETAINED_REVISIONS = 1_000;
    private static final Duration HOUR = Duration.ofHours(1);

    private final Calendar calendar;
    private final Certificates certificates;
    private final Cluster cluster;
    private final TrivetClient client;
    private final Archive archive;
    private final RudeClients rude;
    private final OldConnection old;
    private final Watch watch;
    private final AtomicLong watched = new AtomicLong();
    private long created;
    private int transfers;

    Busy(Path directory, Calendar calendar) throws Exception {
        this.calendar = calendar;
        certificates = new Certificates(directory);
        cluster = new Cluster(directory, List.of("node1", "node2"), this::settings);
        client = cluster.client();
        cluster.restore(cluster.backup(), Integer.MAX_VALUE - 2_000);
        cluster.addGuest();
        archive = new Archive(directory, cluster, calendar);
        old = new OldConnection(cluster.veterans().get(1));
        rude = new RudeClients(cluster);
        watch = client.watch(
                Range.prefix("jobs/"),
                event -> watched.addAndGet(event.changes().size()));
    }

    private List<String> settings(Path home) {
        List<String> all = new ArrayList<>(certificates.settings());
        all.addAll(List.of(
                "retention.revisions=" + RETAINED_REVISIONS,
                "audit.file=" + home.resolve("audit.log"),
                "audit.required=true",
                "audit.max_size=64KiB",
                "audit.max_files=3"));
        return all;
    }

    @Override
    public Cluster cluster() {
        return cluster;
    }

    @Override
    public void liveOneDay() throws Exception {
        certificates.renewIfDue(cluster.nodes());
        String token = client.createToken(
                        "day" + calendar.today(), HOUR, Permission.writePrefix(""), Permission.readPrefix(""))
                .secret();
        try (Lock lock = client.lock("locks/" + calendar.today())) {
            createAndDelete(calendar.share(CREATIONS / KEYS_PER_TRANSACTION));
            old.assertRevision("today", client.put("today", "a day", write -> write.whileHeld(lock)));
        }
        inParallel(calendar.share(LEASES), this::lease);
        client.put("sessions/" + calendar.today(), "open", write -> write.ttl(HOUR));
        rude.abortConnections(calendar.share(ABORTED_CONNECTIONS), token);
        rude.cancel(calendar.share(CANCELS));
        for (int i = calendar.share(TRANSFERS); i > 0; i--) {
            List<Node> followers =
                    cluster.nodes().stream().filter(node -> !node.isLeader()).toList();
            cluster.transferTo(followers.get(transfers++ % followers.size()));
        }
        BackupFile.verify(cluster.backup(), bytes -> {});
        cluster.nodes().forEach(Cluster::snapshot);
        for (int i = calendar.share(REPLACED_MEMBERS); i > 0; i--) {
            cluster.removeGuest();
            cluster.addGuest();
        }
        Poll.until("the watch has each change once", () -> watched.get() == 2 * created);
    }

    private void createAndDelete(int transactions) {
        String prefix = "jobs/" + (1_000 + calendar.today()) + "/";
        inParallel(transactions, i -> {
            Operation<?>[] puts = new Operation<?>[KEYS_PER_TRANSACTION];
            Arrays.setAll(puts, key -> Operation.put(prefix + i + "/" + key, "job".repeat(key == 0 ? 2_000 : 10)));
            return client.async().transact(Transaction.when().then(puts));
        });
        assertEquals((long) transactions * KEYS_PER_TRANSACTION, client.count(Range.prefix("jobs/")));
        inParallel(transactions, i -> client.async().delete(Range.prefix(prefix + i + "/")));
        created += (long) transactions * KEYS_PER_TRANSACTION;
    }

    /** Some leases get a key and are revoked. The others are abandoned, and expire. */
    private CompletableFuture<?> lease(int number) {
        if (number % 8 != 0) {
            return rude.abandonLease();
        }
        String key = "sessions/" + calendar.today() + "/" + number;
        return client.async()
                .lease(HOUR)
                .thenCompose(lease -> client.async()
                        .put(key, "open", write -> write.lease(lease))
                        .thenCompose(revision -> lease.end()));
    }

    private static void inParallel(int count, IntFunction<CompletableFuture<?>> call) {
        for (int first = 0; first < count; first += CALLS_IN_FLIGHT) {
            CompletableFuture.allOf(IntStream.range(first, Math.min(count, first + CALLS_IN_FLIGHT))
                            .mapToObj(call)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    @Override
    public long addedBytes() {
        return 0;
    }

    @Override
    public void awaitExpiry() {
        Store store = Cluster.store(cluster.first());
        Poll.until("tokens, leases, records and idempotency results expire", () -> {
            Calendar.skipClusterTime(cluster.nodes(), HOUR);
            return store.tokens().isEmpty()
                    && client.leases().isEmpty()
                    && client.count(Range.prefix("sessions/")) == 0
                    && store.oldestOutcomeAge(Long.MAX_VALUE) == 0;
        });
        Poll.until(
                "history is compacted", () -> store.revision() - store.compactedRevision() <= 2 * RETAINED_REVISIONS);
        archive.awaitRetention();
    }

    @Override
    public void finish() throws Exception {
        assertFalse(watch.ended().isDone());
        assertTrue(client.status().revision() > Integer.MAX_VALUE);
        client.status()
                .members()
                .forEach(member -> assertFalse(member.integrity().damaged(), member::toString));
        archive.assertRestores(client.put("today", "the last day"));
    }
}
