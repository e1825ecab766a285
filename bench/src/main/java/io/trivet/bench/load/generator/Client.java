package io.trivet.bench.load.generator;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Ledger.Write;
import io.trivet.bench.load.generator.Work.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One client, with one call at a time over its own connection. Used only by the event loop thread. */
final class Client implements ResponseListener {

    /** The backoff after a failed call, which keeps a client from failing in a tight loop. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final int number;
    private final EventLoop loop;
    private final Connection connection;
    private final Ledger ledger;
    private final boolean linearizable;

    private @Nullable Run run;
    private CompletableFuture<Void> done = new CompletableFuture<>();
    private long calls;
    private Task task = new Task(Kind.GET, 0);
    private List<Write> writes = List.of();
    private int[] settledBefore = {};
    private long due;
    private long sentAt;
    private boolean busy;

    /** @param linearizable whether its reads must show the last acknowledged write */
    Client(int number, EventLoop loop, Connection connection, Ledger ledger, boolean linearizable) {
        this.number = number;
        this.loop = loop;
        this.connection = connection;
        this.ledger = ledger;
        this.linearizable = linearizable;
    }

    /** Makes calls until the run's work or time is over. The future completes then. */
    CompletableFuture<Void> start(Run started) {
        done = new CompletableFuture<>();
        run = started;
        calls = 0;
        next(started);
        return done;
    }

    private void next(Run current) {
        if (!current.equals(run)) {
            return; // closed in the meantime
        }
        long now = current.now();
        long end = current.recorder().end();
        Task upcoming = null;
        due = current.schedule().due(number, calls, now);
        while (due < end && (upcoming = current.work().next()) != null && now >= end) {
            current.recorder().unsent(upcoming.kind(), due);
            calls++;
            due = current.schedule().due(number, calls, now);
        }
        if (upcoming == null || due >= end) {
            run = null;
            done.complete(null);
            return;
        }
        calls++;
        task = upcoming;
        Runnable request = () -> current.work().admit(() -> send(current));
        if (due <= now) {
            request.run();
        } else {
            loop.schedule(request, due - now, TimeUnit.NANOSECONDS);
        }
    }

    private void send(Run current) {
        if (!current.equals(run)) {
            return; // closed in the meantime
        }
        sentAt = current.now();
        busy = true;
        int[] keys = task.keys();
        byte[] first = ledger.keyspace().key(keys[0]);
        long revision = ledger.revision(keys[0]);
        settledBefore = settled(keys);
        switch (task.kind()) {
            case GET -> connection.get(first, this);
            case LIST -> {
                byte[] end = ledger.keyspace().key(keys[keys.length - 1] + 1);
                connection.list(first, end, keys.length, this);
            }
            case SET -> {
                List<Entry> records = newRecords(keys);
                if (keys.length == 1) {
                    connection.set(first, records.get(0).value(), this);
                } else {
                    connection.setAll(records, 0, this);
                }
            }
            case CAS -> connection.compareAndSet(first, newRecords(keys).get(0).value(), revision, this);
            case TXN -> connection.setAll(newRecords(keys), revision, this);
            case COUNT -> connection.count(this);
            case RENEW -> connection.renew(keys[0], this);
        }
    }

    /** Returns the versions that a read of these keys must show; 0 where any is valid. */
    private int[] settled(int[] keys) {
        int[] versions = new int[keys.length];
        if (linearizable) {
            Arrays.setAll(versions, i -> ledger.settled(keys[i]));
        }
        return versions;
    }

    private List<Entry> newRecords(int[] keys) {
        Keyspace keyspace = ledger.keyspace();
        writes = new ArrayList<>(keys.length);
        List<Entry> records = new ArrayList<>(keys.length);
        for (int key : keys) {
            Write write = ledger.write(key);
            writes.add(write);
            records.add(new Entry(keyspace.key(key), keyspace.value(key, write.version())));
        }
        return records;
    }

    /** Fails the call in flight if it has timed out. */
    void expire() {
        if (busy && run != null && run.now() - sentAt > run.callTimeout().toNanos()) {
            connection.abandon();
            failed("no_answer");
        }
    }

    void close() {
        run = null;
        connection.close();
    }

    @Override
    public void value(byte[] value, long revision) {
        ledger.read(task.keys()[0], value, settledBefore[0]);
        if (writes.isEmpty()) {
            succeeded();
        } else {
            conflict();
        }
    }

    @Override
    public void page(List<Entry> records) {
        int[] keys = task.keys();
        for (int i = 0; i < keys.length; i++) {
            byte[] key = ledger.keyspace().key(keys[i]);
            if (i == records.size() || !Arrays.equals(key, records.get(i).key())) {
                missing(keys[i]);
                return;
            }
            ledger.read(keys[i], records.get(i).value(), settledBefore[i]);
        }
        succeeded();
    }

    @Override
    public void counted(long records) {
        if (records != ledger.writtenKeys()) {
            ledger.violation("the count is " + records + ", not " + ledger.writtenKeys());
        }
        succeeded();
    }

    @Override
    public void renewed(long lease) {
        if (lease != task.keys()[0]) {
            ledger.violation("lease " + task.keys()[0] + (lease == 0 ? " is missing" : " was renewed as " + lease));
        }
        succeeded();
    }

    @Override
    public void missing() {
        missing(task.keys()[0]);
    }

    private void missing(int key) {
        if (ledger.revision(key) == 0) {
            succeeded(); // no write of it was acknowledged
            return;
        }
        if (linearizable) {
            ledger.missing(key);
        }
        failed("missing");
    }

    @Override
    public void written(long revision) {
        writes.forEach(write -> ledger.written(write, revision));
        Run current = Objects.requireNonNull(run);
        current.work().acknowledged(revision, current.start() + sentAt);
        succeeded();
    }

    @Override
    public void conflict() {
        ledger.conflict(writes.get(0));
        writes.subList(1, writes.size()).forEach(ledger::dropped);
        Run current = finishCall();
        current.recorder().failed("conflict");
        next(current);
    }

    private void succeeded() {
        Run current = finishCall();
        current.recorder().succeeded(task.kind(), due, current.now());
        next(current);
    }

    @Override
    public void failed(String code) {
        Run current = finishCall();
        current.failed(code);
        loop.schedule(() -> next(current), PAUSE_NANOS, TimeUnit.NANOSECONDS);
    }

    private Run finishCall() {
        if (!busy || run == null) {
            throw new IllegalStateException("a response to no call");
        }
        busy = false;
        writes = List.of();
        return run;
    }
}
