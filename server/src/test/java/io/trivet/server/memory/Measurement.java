package io.trivet.server.memory;

import static io.trivet.server.memory.MeasuredNode.BUDGET;

import com.google.common.collect.Lists;
import io.trivet.server.memory.Client.Request;
import io.trivet.server.memory.Load.Outcome;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Holds many requests of a load in each phase of their life, and compares what they retain with what is reserved. */
final class Measurement {
    /** How much the heap of an idle node may vary. */
    private static final long NOISE_BYTES = 384 << 10;

    /** How long a node may keep something of clients that have left. Timers keep closed connections for a moment. */
    private static final Duration LINGER = Duration.ofSeconds(3);

    private static final Duration LOOK = Duration.ofMillis(300);

    /** The direct memory that the manual gives for a slow client's connection. */
    private static final long CONNECTION_DIRECT_BYTES = 48 << 10;

    /** The shares of the heap that work in progress uses without a reservation: for results, the log and changes. */
    private static final long WORK_BYTES = BUDGET.resultBytes() + BUDGET.raftLogBytes() + BUDGET.changeBytes();

    /**
     * How large a crowd is.
     *
     * @param requests the most requests; with 1, only the outcome is checked
     * @param bytes the most bytes of all requests, unless there would be fewer than four
     * @param heldFrom the length from which requests are also measured before their responses begin
     * @param idleTime how long the node must have been idle before it is measured
     */
    record Scale(int requests, int bytes, int heldFrom, Duration idleTime) {}

    enum Protocol {
        HTTP_1(1),
        HTTP_2(4);

        final int requestsPerConnection;

        Protocol(int requestsPerConnection) {
            this.requestsPerConnection = requestsPerConnection;
        }

        static List<Protocol> of(Load load) {
            return load.isGrpc() ? List.of(HTTP_2) : load.isWebSocket() ? List.of(HTTP_1) : List.of(HTTP_2, HTTP_1);
        }
    }

    /** A load, and how it is sent. */
    record Case(Load load, Protocol protocol, Scale scale, boolean isEncrypted) {
        Case(Load load, Protocol protocol, Scale scale) {
            this(load, protocol, scale, false);
        }

        Case encrypted() {
            return new Case(load, protocol, scale, true);
        }

        @Override
        public String toString() {
            return load + ", " + protocol + (isEncrypted ? ", TLS" : "");
        }
    }

    private final MeasuredNode node;
    private int nextNumber;

    /** The latest sample without clients. */
    private Sample idle;

    /** The sample with the most unreserved heap, of those taken while the node worked on the current load. */
    private Sample peak;

    Measurement(MeasuredNode node) throws IOException {
        this.node = node;
        this.idle = awaitRelease();
    }

    /**
     * Runs a load. If it has faults, it runs once more, and is given time: a cache fills only once, and a node that waits for its
     * disk looks idle for a moment, but a fault repeats.
     */
    List<String> faults(Case one) throws IOException {
        Load load = one.load();
        if (load.outcome() != Outcome.WAITS && isServed(one) != (load.outcome() == Outcome.SERVED)) {
            return List.of("a single request is not " + load.outcome());
        }
        if (one.scale().requests() == 1) {
            return List.of();
        }
        Scale scale = one.scale();
        Scale slower = new Scale(scale.requests(), scale.bytes(), scale.heldFrom(), LOOK);
        Case calm = new Case(load, one.protocol(), slower, one.isEncrypted());
        return run(one, Duration.ZERO).isEmpty() ? List.of() : run(calm, LINGER);
    }

    private boolean isServed(Case one) throws IOException {
        try (Client client = connect(one)) {
            client.send(one.load().request(nextNumber++), () -> {});
            return client.isServed();
        }
    }

    private Client connect(Case one) throws IOException {
        Wire wire = node.connect(one.isEncrypted());
        return one.protocol() == Protocol.HTTP_1 ? new Http1Client(wire) : new Http2Client(wire);
    }

    private List<String> run(Case one, Duration linger) throws IOException {
        Load load = one.load();
        Protocol protocol = one.protocol();
        Scale scale = one.scale();
        int length = load.request(0).length();
        int count = Math.clamp(scale.bytes() / length, 4, scale.requests());
        List<Request> requests =
                Stream.generate(() -> load.request(nextNumber++)).limit(count).toList();
        Map<String, Sample> held = new LinkedHashMap<>();
        int connections = count / protocol.requestsPerConnection;
        peak = new Sample(0, 0, 0);
        node.pause();
        try (Crowd crowd = new Crowd()) {
            for (List<Request> some : Lists.partition(requests, protocol.requestsPerConnection)) {
                crowd.add(connect(one), some);
            }
            if (length >= scale.heldFrom()) {
                held.put("arriving", sample(crowd, scale));
                crowd.finish();
                held.put("waiting for the cluster", sample(crowd, scale));
            }
            crowd.finish();
            node.resume();
            held.put("unread", sample(crowd, scale));
        }
        Sample before = idle;
        long tolerance = NOISE_BYTES + load.shared() + 2L * length;
        idle = awaitRelease();
        for (long i = 0; i <= linger.dividedBy(LOOK) && idle.minus(before).exceeds(tolerance); i++) {
            Poll.pause(LOOK);
            idle = node.sample();
        }

        List<String> faults = new ArrayList<>();
        System.out.println(one + ": " + count + " requests");
        held.forEach((phase, sample) -> {
            Sample used = sample.minus(before.heap() > idle.heap() ? before : idle);
            System.out.println("  " + phase + ": " + used);
            long directAllowed = connections * CONNECTION_DIRECT_BYTES;
            if (used.unreservedHeap() + Math.max(0, used.direct() - directAllowed)
                    > NOISE_BYTES + length + load.shared()) {
                faults.add(count + " requests, " + phase + ": " + used);
            }
        });
        if (peak.minus(idle).unreservedHeap() > WORK_BYTES) {
            faults.add(count + " requests, at work: " + peak.minus(idle));
        }
        Sample left = idle.minus(before);
        System.out.println("  left: " + left);
        if (left.exceeds(tolerance)) {
            faults.add(count + " requests, after the clients have left: " + left);
        }
        return faults;
    }

    /** Takes a sample once neither the clients nor the node can go on. */
    private Sample sample(Crowd crowd, Scale scale) throws IOException {
        long progress;
        do {
            progress = crowd.progress();
            Sample atWork = node.settle(scale.idleTime());
            peak = atWork.unreservedHeap() > peak.unreservedHeap() ? atWork : peak;
        } while (crowd.progress() > progress);
        return node.sample();
    }

    private Sample awaitRelease() throws IOException {
        Poll.until("nothing is reserved without clients", Duration.ofSeconds(30), () -> {
            node.settle(Duration.ofMillis(10));
            return node.reserved() == 0;
        });
        return node.sample();
    }
}
