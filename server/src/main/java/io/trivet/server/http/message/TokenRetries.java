package io.trivet.server.http.message;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.outcome.Outcome;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * {@code Idempotency-Key} for the creation of a token. Each attempt draws its own id and secret, and no node stores a
 * secret. So a retry can learn that the token exists, but only the attempt that created it may return its secret.
 */
public final class TokenRetries {
    private TokenRetries() {}

    /** Returns what all attempts of a creation have in common. */
    public static Command identity(Command.CreateToken create) {
        return new Command.CreateToken(
                "", create.name(), new byte[0], create.allow(), create.ttlMillis(), create.ttl());
    }

    /** @throws ProblemException unless this very attempt has created the token */
    public static void requireCreated(Outcome outcome) {
        Map<String, String> headers = new LinkedHashMap<>();
        Idempotency.requireDone(outcome, headers);
        if (outcome instanceof Outcome.Replayed) {
            throw new ProblemException(
                    new Problem(
                            410,
                            "response_evicted",
                            "The token was created, and its secret is gone",
                            "the first request with this Idempotency-Key created the token, and only its response had"
                                    + " the secret; revoke that token, and create another with a new key"),
                    headers,
                    Json.object().put("outcome", "applied"));
        }
    }
}
