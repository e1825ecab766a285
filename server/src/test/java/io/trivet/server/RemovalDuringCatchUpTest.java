package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.FreePorts;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new member is removed while the acknowledgements that would give it a vote are on their way to the leader. */
@Tag("gate:raft")
class RemovalDuringCatchUpTest extends ChangingCluster {
    private static final String VALUE = "a value from before the new member";

    /** A new voter may lack a tenth of the log, which has to cover its removal. */
    private static final int ENTRIES = 200;

    private final CompletableFuture<Void> isHeld = new CompletableFuture<>();
    private final CompletableFuture<Void> isReleased = new CompletableFuture<>();

    /** Whether the latest connection has carried entries of the log. */
    private CompletableFuture<Void> isReplication = new CompletableFuture<>();

    @AfterEach
    void release() {
        isReleased.complete(null);
    }

    /** Of three voters one is down, so a quorum of four would need the new member too. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void when_aMemberIsRemovedWhileItCatchesUp_then_itGetsNoVote_andTheClusterKeepsItsQuorum(int voters)
            throws Exception {
        String[] founders =
                IntStream.rangeClosed(1, voters).mapToObj(i -> "n" + i).toArray(String[]::new);
        startAll(founders);
        if (voters > 1) {
            stop("n3");
        }
        for (int i = 0; i < ENTRIES; i++) {
            await(() -> put("n1", "k", VALUE).status() < 300);
        }

        int listens = FreePorts.one();
        try (Relay relay = new Relay(List.of(listens), this::requests, this::responses)) {
            move("new", "127.0.0.1:" + relay.port(), address("new").http());
            settings.add("raft.listen=127.0.0.1:" + listens);
            assertAdded("n1", "new");
            start("new", Stream.concat(Stream.of(founders), Stream.of("new")).toArray(String[]::new));
            await(isHeld::isDone);

            CompletableFuture<?> removal = OwnThread.call(() -> {
                assertRemoved("n1", "new");
                return null;
            });
            removed("new");
            release();
            removal.join();
            await(() -> put("n1", "after", "v").status() < 300);
            assertEquals(List.of(founders), List.copyOf(roles("n1").keySet()));
        }
    }

    private OutputStream requests() {
        CompletableFuture<Void> carriesLog = new CompletableFuture<>();
        isReplication = carriesLog;
        return observing(text -> {
            if (text.contains(VALUE)) {
                carriesLog.complete(null);
            }
        });
    }

    private OutputStream responses() {
        CompletableFuture<Void> carriesLog = isReplication;
        return observing(text -> {
            if (carriesLog.isDone()) {
                isHeld.complete(null);
                isReleased.join();
            }
        });
    }

    private static OutputStream observing(Consumer<String> observer) {
        return new OutputStream() {
            @Override
            public void write(int value) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                observer.accept(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
            }
        };
    }
}
