package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.connection.DepartureMonitor;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorAnswers;
import io.trivet.server.http.message.Response;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;

/**
 * A read whose response has found no memory. That response is dropped, as it would take memory while it waits. Its length is reserved, and then the
 * read is done again. Runs on the connection's I/O thread.
 */
final class RepeatedRead {
    private final HttpServerExchange exchange;
    private final Backlog backlog;
    private final Supplier<CompletableFuture<Response>> read;
    private final CompletableFuture<Response> result = new CompletableFuture<>();
    private ResponseMemory.@Nullable Share share;
    private boolean isLate;

    RepeatedRead(HttpServerExchange exchange, Backlog backlog, Supplier<CompletableFuture<Response>> read) {
        this.exchange = exchange;
        this.backlog = backlog;
        this.read = read;
    }

    /** Any thread. Fails as overloaded if there is no memory within the timeout, or when the client has left. */
    CompletableFuture<Response> start(int bytes, Duration timeout) {
        Threads.execute(exchange.getIoThread(), () -> {
            XnioExecutor.Key timer = IoThreads.after(exchange.getIoThread(), timeout, this::timedOut);
            result.whenComplete((response, failure) -> timer.remove());
            await(bytes);
            if (exchange.isRequestComplete()) {
                DepartureMonitor.watch(exchange, this::giveUp);
            }
        });
        return result;
    }

    /** A little more is reserved, as the records may change meanwhile. */
    private void await(int bytes) {
        share = backlog.await(bytes + bytes / 16L, false, () -> {
            if (!result.isDone()) {
                read.get().whenComplete(this::made);
            }
        });
    }

    /** Any thread. */
    private void made(@Nullable Response response, @Nullable Throwable failure) {
        Threads.execute(exchange.getIoThread(), () -> decide(response, failure));
    }

    private void decide(@Nullable Response response, @Nullable Throwable failure) {
        ResponseMemory.Share reserved = Objects.requireNonNull(share);
        if (response == null) {
            reserved.giveBack();
            result.completeExceptionally(Objects.requireNonNull(failure));
        } else if (result.isDone()) {
            if (response.body() instanceof Body.InParts unsent) {
                unsent.executor().execute(unsent.parts()::close);
            }
        } else if (Responder.bytesInMemory(response) > reserved.bytes()) {
            reserved.giveBack();
            if (isLate) {
                giveUp();
            } else {
                await(Responder.bytesInMemory(response));
            }
        } else {
            exchange.putAttachment(Responder.RESERVED, reserved);
            result.complete(response);
        }
    }

    /** A read that has begun has a timeout of its own. */
    private void timedOut() {
        isLate = true;
        if (!Objects.requireNonNull(share).isHeld()) {
            giveUp();
        }
    }

    private void giveUp() {
        if (!result.isDone()) {
            Objects.requireNonNull(share).giveBack();
            result.completeExceptionally(ErrorAnswers.answersPending());
        }
    }
}
