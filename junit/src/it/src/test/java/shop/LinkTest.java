package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.trivet.client.TrivetClient;
import io.trivet.junit.TrivetExtension;
import io.trivet.junit.TrivetLink;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Breaks the link of jetcd. */
class LinkTest {
    @RegisterExtension
    static TrivetExtension trivet = TrivetExtension.nodes(1);

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Test
    void when_responsesAreDroppedBeforeTheFirstCall_then_itIsApplied() throws Exception {
        try (TrivetLink link = trivet.link();
                Client etcd = Client.builder().endpoints(link.endpoints()).build();
                TrivetClient direct = TrivetClient.builder(trivet.endpoints()).build()) {
            link.dropResponses();
            Future<?> put = etcd.getKVClient().put(bytes("dropped"), bytes("x".repeat(200_000)));

            direct.get("dropped", o -> o.waitFor(Duration.ofMinutes(1))).orElseThrow();
            assertThrows(TimeoutException.class, () -> put.get(1, TimeUnit.SECONDS));

            link.heal();
            assertThrows(ExecutionException.class, put::get); // jetcd has now seen its connection close
            assertEquals(1, etcd.getKVClient().get(bytes("dropped")).get().getCount());
        }
    }

    @Test
    void when_theLinkIsCut_then_nothingArrivesUntilItIsHealed() throws Exception {
        try (TrivetLink link = trivet.link();
                Client etcd = Client.builder().endpoints(link.endpoints()).build();
                TrivetClient direct = TrivetClient.builder(trivet.endpoints()).build()) {
            etcd.getKVClient().put(bytes("before"), bytes("1")).get();
            link.cut();
            Future<?> put = etcd.getKVClient().put(bytes("cut"), bytes("1"));

            assertThrows(TimeoutException.class, () -> put.get(1, TimeUnit.SECONDS));
            assertFalse(direct.get("cut").isPresent());

            link.heal();
            assertThrows(ExecutionException.class, put::get); // jetcd has now seen its connection close
            assertEquals(1, etcd.getKVClient().get(bytes("before")).get().getCount());
        }
    }
}
