package io.trivet.server.http.access;

import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.TokenRequirement;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /v1/auth/requirement}: stores or clears the cluster's {@link TokenRequirement}. Only the root token may. */
public final class RequirementHandler {
    public static final String PATH = "/v1/auth/requirement";

    private static final Logger LOG = LoggerFactory.getLogger(RequirementHandler.class);

    private final ClientWrites writes;

    public RequirementHandler(ClientWrites writes) {
        this.writes = writes;
    }

    public CompletableFuture<Response> store(Request request) {
        return change(request, TokenRequirement.STORED);
    }

    public CompletableFuture<Response> clear(Request request) {
        return change(request, TokenRequirement.CLEARED);
    }

    private CompletableFuture<Response> change(Request request, TokenRequirement next) {
        return writes.write(request, new Command.RequireTokens(next, false), null, null)
                .thenApply(outcome -> {
                    ErrorResponses.requirePossible(outcome);
                    LOG.info(
                            "the root token at {} has {} the cluster's requirement of tokens",
                            request.authorization().caller().address().getHostAddress(),
                            next.word());
                    return Response.empty(204, Map.of());
                });
    }
}
