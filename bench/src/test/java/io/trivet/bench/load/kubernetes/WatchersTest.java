package io.trivet.bench.load.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class WatchersTest {

    private final Ledger ledger = new Ledger(new Keyspace(10, 64));
    private final Watchers watchers = new Watchers(ledger);
    private final List<Long> ended = new ArrayList<>();

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void answer(long revision) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(text("pod"))
                .setValue(text("new"))
                .build();
        watchers.await(put, revision - 1, revision, () -> ended.add(revision));
    }

    private void tell(int watcher, String value, long revision) {
        KeyValue.Builder record = KeyValue.newBuilder().setKey(text("pod")).setValue(text(value));
        Event event = Event.newBuilder()
                .setKv(record.setModRevision(revision).build())
                .setPrevKv(record.setModRevision(revision - 1).build())
                .build();
        watchers.received(watcher, WatchResponse.newBuilder().addEvents(event).build());
    }

    private void tell(long revision, int first, int end) {
        for (int watcher = first; watcher < end; watcher++) {
            tell(watcher, "new", revision);
        }
    }

    @Test
    void when_allWatchersHaveTheEvent_then_theUpdateEnds() {
        tell(5, 0, 2);
        answer(5);
        tell(5, 2, Watchers.COUNT - 1);
        assertEquals(List.of(), ended);
        tell(5, Watchers.COUNT - 1, Watchers.COUNT);
        assertEquals(List.of(5L), ended);
        tell(6, 0, Watchers.COUNT);
        answer(6);
        watchers.abandon(6);
        assertEquals(List.of(5L, 6L), ended);
        assertEquals(List.of(), ledger.violations());
    }

    @Test
    void when_aWatcherMissesAnEvent_then_itIsFound() {
        answer(5);
        tell(5, 1, Watchers.COUNT);
        watchers.abandon(5);
        assertEquals(List.of("1 of 5 watchers did not hear of revision 5"), ledger.violations());
    }

    @Test
    void when_anEventIsRepeated_then_itIsFound() {
        tell(0, "new", 5);
        tell(0, "new", 5);
        assertEquals(List.of("a watcher heard of revision 5 after 5"), ledger.violations());
    }

    @Test
    void when_anEventHasAnotherValue_then_itIsFound() {
        answer(5);
        tell(5, 1, Watchers.COUNT);
        tell(0, "old", 5);
        assertEquals(List.of("a watcher heard of another record in revision 5"), ledger.violations());
    }
}
