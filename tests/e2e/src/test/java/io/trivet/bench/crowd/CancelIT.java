package io.trivet.bench.crowd;

import static io.trivet.bench.crowd.Keys.LARGE;
import static io.trivet.bench.crowd.SingleNode.assertServes;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A cancel ends only its own stream, and frees all that the stream held. */
@Isolated
class CancelIT {
    @Test
    @Tag("release:limits")
    void when_callersCancelLargePutsAndRetry_then_theNodeServesThem() {
        assertServes(Duration.ofMillis(100), crowd -> {
            Keys keys = new Keys(crowd, "retried");
            crowd.run(20, i -> {
                ManagedChannel channel = crowd.connect();
                Message put =
                        keys.putRequest("key" + i, 1_000_000).setPrevKv(true).build();
                crowd.call(channel, "Put", put);
                for (int attempt = 0; attempt < 50; attempt++) {
                    crowd.callOrCancel(channel, "Put", put, Duration.ofMillis(500));
                }
                crowd.call(channel, "Put", put);
            });
        });
    }

    /** The client is busy for a moment before and after it cancels. Its windows are larger than the socket's buffers. */
    @Test
    @Tag("gate:limits")
    void when_aClientCancelsResponsesWhileItsSocketIsFull_then_itKeepsItsConnection() {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "large");
            keys.put("value", LARGE);
            try (RawCalls client = new RawCalls(crowd.server.address())) {
                List<Integer> unwanted = new ArrayList<>();
                while (unwanted.size() < 12) {
                    unwanted.add(listWithLargeWindow(client, keys));
                }
                client.nextData(1);
                Poll.pause(Duration.ofSeconds(1));
                for (int stream : unwanted) {
                    client.http2.reset(stream);
                }
                Poll.pause(Duration.ofSeconds(2));
                listWithLargeWindow(client, keys);
                client.receive(LARGE);
            }
        });
    }

    @Test
    @Tag("gate:limits")
    void when_aClientCancelsResponsesThatFilledTheirWindows_then_nothingOfThemStays() {
        assumeTrue(Subject.selected() != Subject.ETCD, "it measures a Java heap");
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "large");
            keys.put("value", 100_000);
            try (RawCalls client = new RawCalls(crowd.server.address())) {
                cancelAtFullWindow(client, keys, 500);
                long before = Footprint.heapBytes(crowd.server.pid());
                int cancels = 3_000;
                cancelAtFullWindow(client, keys, cancels);
                long kept = (Footprint.heapBytes(crowd.server.pid()) - before) / cancels;
                cancelAtFullWindow(client, keys, 1); // a closed connection would have freed everything
                assertTrue(kept < 1_000, kept + " bytes stay for each cancel");
            }
        });
    }

    private static int listWithLargeWindow(RawCalls client, Keys keys) throws IOException {
        int stream = client.start("Range", keys.rangeRequest(""));
        client.http2.openWindow(stream, 2 * LARGE);
        return stream;
    }

    /** Returns once the node has read the last cancel. */
    private static void cancelAtFullWindow(RawCalls client, Keys keys, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int stream = client.start("Range", keys.rangeRequest(""));
            client.receive(RawHttp2.INITIAL_WINDOW);
            client.http2.reset(stream);
        }
        client.http2.ping();
        client.http2.await(RawHttp2.PING, 0);
    }
}
