package io.trivet.client;

import java.time.Duration;

/**
 * The options of a {@link Registration}.
 *
 * <pre>{@code
 * client.register("services/web/a", "10.0.0.7:80", o -> o.ttl(Duration.ofSeconds(30)));
 * }</pre>
 */
public final class RegistrationOptions extends RecipeOptions<RegistrationOptions, Registration.State> {
    private Duration ttl = Duration.ofSeconds(10);

    RegistrationOptions() {}

    @Override
    RegistrationOptions self() {
        return this;
    }

    /** Sets how long the record outlives this process; 10 s by default. A client's registrations with the same TTL share one lease. */
    public RegistrationOptions ttl(Duration time) {
        ttl = Recipes.positive(time, "the TTL");
        return this;
    }

    Duration ttl() {
        return ttl;
    }
}
