package io.trivet.server.http.load;

import static io.trivet.testing.Utf8.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.http.load.HeavyHitters.Rate;
import io.trivet.server.http.message.AuditSubject;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestCountsTest {
    @ParameterizedTest
    @CsvSource({
        "config/db, config/",
        "config/, config/",
        "config/db/primary, config/db/",
        "config/db/primary/port, config/db/",
        "/registry/pods/default/web, /registry/pods/",
        "counter, counter",
        "/, /",
        "'', ''"
    })
    void when_keyHasFolders_then_thePrefixIsTwoDeepAtMost(String key, String prefix) {
        assertEquals(prefix, text(RequestCounts.prefix(key.getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void when_keyIsLong_then_itsPrefixIsCut() {
        assertEquals(128, RequestCounts.prefix(new byte[4096]).length);
    }

    @Test
    @Tag("release:api")
    void when_thereAreManyRequests_then_fewAreLookedAt_andTheRatesAreRight() throws Exception {
        ManualScheduler scheduler = new ManualScheduler();
        RequestCounts counts = new RequestCounts(scheduler);
        AtomicInteger looks = new AtomicInteger();
        int perSecond = 50_000;
        int seconds = 300;
        for (int i = 0; i < seconds * perSecond; i++) {
            if (i % (perSecond / 1_000) == 0) {
                scheduler.advance(Duration.ofMillis(1));
            }
            int client = i % 10 == 0 ? 1 : i % 5 == 1 ? 2 : 3 + i % 1280;
            Caller caller = new Caller("", client < 3 ? "heavy" + client : "", InetAddress.getByAddress(new byte[] {
                10, 0, (byte) (client >> 8), (byte) client
            }));
            counts.count(caller, () -> {
                looks.incrementAndGet();
                return List.of(AuditSubject.ofKey(("c" + client + "/k").getBytes(StandardCharsets.UTF_8)));
            });
        }
        assertTrue(looks.get() < seconds * 1000, looks::toString);
        List<Rate<RequestCounts.Client>> clients = counts.clients();
        assertEquals(
                new RequestCounts.Client("10.0.0.2", "heavy2"), clients.get(0).item());
        assertEquals(
                new RequestCounts.Client("10.0.0.1", "heavy1"), clients.get(1).item());
        assertEquals(10_000, clients.get(0).perSecond(), 1500);
        assertEquals(5_000, clients.get(1).perSecond(), 1000);
        assertEquals("c2/", text(counts.prefixes().get(0).item().array()));
    }
}
