package io.trivet.torture.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Deletes a range with etcd's API that is too large for an ordinary transaction, and kills nodes meanwhile. Each node must always
 * have all of its records or none, and in the end none. The watchers must all receive the same revisions.
 */
public final class LargeDeletion {

    /** An ordinary transaction deletes at most 100,000. */
    private static final int RECORDS = 101_000;

    private static final int RECORDS_PER_WRITE = 1_000;
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    public static final Fault FAULT = Fault.of(
                    "large-deletion",
                    injection -> new LargeDeletion(injection).strike(),
                    List.of(
                            Variant.of(Target.LEADER, 1000, 5000),
                            Variant.of(Target.FOLLOWER, 1000, 5000),
                            Variant.of(Target.ALL, 1000, 5000)))
            .recoveringIn(Duration.ofSeconds(15));

    private final Injection injection;
    private final Operator operator;

    /** Each strike has its own, so that no late request of an earlier one can change its records. */
    private final String prefix;

    /** The revision at which the range was complete. */
    private long filledRevision;

    private LargeDeletion(Injection injection) {
        this.injection = injection;
        this.operator = injection.cluster().operator();
        this.prefix = FaultRunner.KEYS + Integer.toHexString(injection.random().nextInt()) + "/";
    }

    private void strike() {
        List<NodeProcess> victims = injection.take();
        fill();
        NodeProcess leader = injection.cluster().awaitLeader(Operator.TIMEOUT);
        CompletableFuture<Reply> first = delete(leader.client());
        injection.hold(injection.lasting(), () -> {
            injection.cluster().nodes().forEach(this::count);
            return first.isDone();
        });
        injection.note(first.isDone() ? "killed after the response" : "killed before the response");
        victims.parallelStream().forEach(NodeProcess::kill9);
        victims.forEach(node -> injection.restartIfExited(node, Injection.KILLED));
        operator.call("the range is deleted", client -> {
            victims.forEach(this::count);
            return delete(client).join();
        });
        for (NodeProcess node : victims) {
            Operator.await(node, "has deleted the range", () -> count(node).equals(OptionalLong.of(0)));
        }
    }

    /** The idempotency keys keep a retried write from being applied again after the deletion. */
    private void fill() {
        for (int from = 0; from < RECORDS; from += RECORDS_PER_WRITE) {
            List<Map<String, String>> puts = IntStream.range(from, from + RECORDS_PER_WRITE)
                    .mapToObj(i -> Map.of("op", "put", "key", prefix + i, "value", ""))
                    .toList();
            String key = prefix + from;
            filledRevision = operator.call(
                            "the range is filled",
                            client -> client.transactAsync(Map.of("then", puts), key, WRITE_TIMEOUT)
                                    .join(),
                            response -> response.ok() || "response_evicted".equals(response.code()))
                    .storeRevision();
        }
    }

    private CompletableFuture<Reply> delete(KvClient client) {
        return client.gatewayAsync(
                "/v3/kv/deleterange", Map.of("key", base64(prefix), "range_end", base64(prefix + "~")), null);
    }

    /** Counts the range in a node's own store, and reports a part of it. Empty if the node does not respond, or lags. */
    private OptionalLong count(NodeProcess node) {
        Map<String, Object> range = Map.of(
                "key", base64(prefix), "range_end", base64(prefix + "~"), "count_only", true, "serializable", true);
        if (!(node.client().post("/v3/kv/range", range) instanceof Reply.Response response) || !response.ok()) {
            return OptionalLong.empty();
        }
        JsonNode json = response.json();
        long count = json.path("count").asLong();
        if (json.at("/header/revision").asLong() < filledRevision) {
            return OptionalLong.empty();
        } else if (count != 0 && count != RECORDS) {
            injection.violation(node, "has shown a part of a deleted range: " + json);
        }
        return OptionalLong.of(count);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
