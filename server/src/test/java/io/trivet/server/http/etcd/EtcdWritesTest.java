package io.trivet.server.http.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.auth.Authorizations;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.WriteService;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import io.undertow.server.HttpServerExchange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdWritesTest {
    /** The log applies a write at once, as the end of another client's batch may while the connection's thread stands still. */
    @Test
    void when_aWatchIsStillToBeginOnTheThread_then_theWriteComesBehindIt(@TempDir Path folder) {
        try (Store store = Store.open(folder, "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            ManualScheduler clock = new ManualScheduler();
            StoreAccess access = new AppliedLog(store).access(clock, 1);
            Queue<Runnable> tasks = new ArrayDeque<>();
            HttpServerExchange exchange = new HttpServerExchange(null);
            exchange.putAttachment(Request.THREAD, new TimedRequest(clock, tasks::add, 0));
            Request request = new Request(exchange, null, new byte[0], new byte[0], null, Authorizations.ALL, null)
                    .withTimeout(Duration.ofSeconds(1));

            CompletableFuture<Long> watchBegins = CompletableFuture.supplyAsync(store::revision, tasks::add);
            CompletableFuture<Outcome> put = new EtcdWrites(
                            new ClientWrites(null, new WriteService(access, 1 << 20), null), clock)
                    .write(request, new Command.Put(new byte[] {'k'}, new byte[0], "", Condition.ALWAYS));
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }

            assertEquals(watchBegins.getNow(null) + 1, put.getNow(null).revision());
        }
    }
}
