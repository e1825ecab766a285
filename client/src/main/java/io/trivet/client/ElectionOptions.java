package io.trivet.client;

import java.time.Duration;

/**
 * The options of an {@link Election}.
 *
 * <pre>{@code
 * client.elect("jobs/leader", "10.0.0.7:80", o -> o.ttl(Duration.ofSeconds(30)), lock -> serve(lock));
 * }</pre>
 */
public final class ElectionOptions extends RecipeOptions<ElectionOptions, Election.State> {
    private Duration ttl = Duration.ofSeconds(10);

    ElectionOptions() {}

    @Override
    ElectionOptions self() {
        return this;
    }

    /**
     * Sets how long the others wait for a leader that has died; 10 s by default. A leader that cannot reach the cluster is interrupted a
     * tenth of this time before another can lead.
     */
    public ElectionOptions ttl(Duration time) {
        ttl = Recipes.positive(time, "the TTL");
        return this;
    }

    Duration ttl() {
        return ttl;
    }
}
