package io.trivet.torture.fault.operator;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Injection;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** The kinds of log entries that {@link Quiet} leaves as the last one. */
enum LastEntry {
    COMPACTION,
    PUT,
    LONG_PUT,
    DELETE,
    RANGE_DELETE,
    /** A write whose condition fails. */
    MISMATCH,
    /** A transaction with an idempotency key. */
    TRANSACTION,
    EXPIRY,
    LEASE,
    REVOKED_LEASE,
    TOKEN,
    ROLE,
    MEMBERS;

    private static final String PREFIX = FaultRunner.KEYS + "quiet/";
    private static final String KEY = PREFIX + "key";
    private static final int SHORTEST_LONG = 1_024;
    private static final int LONGEST = 200_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** This TTL outlasts most restarts. */
    private static final Map<String, String> LEASE_TTL = Map.of("ttl", "5s");

    /** Writes a record, and then this entry. */
    void write(Injection injection) {
        Operator operator = injection.cluster().operator();
        String name = "quiet-" + Long.toHexString(injection.random().nextLong());
        String value = name + "~".repeat(injection.random().nextInt(SHORTEST_LONG, LONGEST));
        long revision =
                call(operator, node -> node.put(KEY, value, WriteOptions.PLAIN)).storeRevision();
        switch (this) {
            case COMPACTION -> injection.clients().compact(revision);
            case PUT -> call(operator, node -> node.put(KEY, name, WriteOptions.PLAIN));
            case LONG_PUT -> call(operator, node -> node.put(KEY, value + name, WriteOptions.PLAIN));
            case DELETE -> call(operator, node -> node.delete(KEY, WriteOptions.PLAIN));
            case RANGE_DELETE ->
                call(
                        operator,
                        node -> node.deleteRangeAsync(PREFIX, 1, name, TIMEOUT).join());
            case MISMATCH ->
                operator.call(
                        toString(),
                        node -> node.put(KEY, name, WriteOptions.PLAIN.when(WriteOptions.ABSENT)),
                        reply -> reply.status() == 412);
            case TRANSACTION -> {
                Object body = Map.of("then", List.of(Map.of("op", "put", "key", KEY, "value", name)));
                call(operator, node -> node.transactAsync(body, name, TIMEOUT).join());
            }
            case EXPIRY -> {
                call(operator, node -> node.put(KEY, value, WriteOptions.PLAIN.with("Kv-Ttl", "300ms")));
                operator.call(toString(), node -> node.get(KEY), reply -> reply.status() == 404);
            }
            case LEASE -> call(operator, node -> node.post("/v1/leases", LEASE_TTL));
            case REVOKED_LEASE -> {
                String lease = call(operator, node -> node.post("/v1/leases", LEASE_TTL))
                        .json()
                        .path("id")
                        .asText();
                operator.call(
                        toString(),
                        node -> node.call("DELETE", "/v1/leases/" + lease),
                        reply -> reply.ok() || reply.status() == 404);
            }
            case TOKEN -> {
                Object token = Map.of("allow", List.of(Map.of("access", "read", "prefix", PREFIX)));
                // Nodes without a root token may refuse it.
                operator.call(toString(), node -> node.post("/v1/auth/tokens", token), LastEntry::isDecided);
            }
            case ROLE ->
                operator.call(
                        toString(), node -> node.post("/v3/auth/role/add", Map.of("name", name)), LastEntry::isDecided);
            case MEMBERS -> {
                for (NodeProcess observer : injection.cluster().observers()) {
                    operator.setRole(observer, false);
                    operator.setRole(observer, true);
                }
            }
        }
    }

    private Reply.Response call(Operator operator, Function<KvClient, Reply> request) {
        return operator.call(toString(), request);
    }

    /** A refusal counts too, because a retry is refused if the first request has succeeded. */
    private static boolean isDecided(Reply.Response reply) {
        return reply.status() < 500;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
