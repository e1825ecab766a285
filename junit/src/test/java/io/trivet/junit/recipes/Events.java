package io.trivet.junit.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.trivet.client.RecipeOptions;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Records what a recipe reports to its listeners. */
final class Events<S> {
    private final BlockingQueue<S> states = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

    <T extends RecipeOptions<T, S>> T listenTo(T options) {
        return options.onState(states::add).onFailure(failures::add);
    }

    void expect(S state) throws InterruptedException {
        assertEquals(state, states.poll(1, TimeUnit.MINUTES));
    }

    Throwable nextFailure() throws InterruptedException {
        Throwable failure = failures.poll(1, TimeUnit.MINUTES);
        assertNotNull(failure, "a failure is reported");
        return failure;
    }
}
