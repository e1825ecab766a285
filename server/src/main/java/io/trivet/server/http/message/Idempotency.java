package io.trivet.server.http.message;

import io.trivet.server.auth.Caller;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code Idempotency-Key}: a write that is retried with the same key is applied once. */
public final class Idempotency {
    private static final String HEADER = "Idempotency-Key";
    private static final Pattern KEY = Pattern.compile("[!-~]{1,255}");

    /** The limit with which a list that has none is digested. */
    private static final int DIGESTED_LIMIT = 100;

    private Idempotency() {}

    /**
     * Returns the idempotency key of a request; null without the header.
     *
     * @param command identifies the request, and is the same on each retry
     * @param lock the lock that must be held
     */
    public static @Nullable IdempotencyKey of(Request request, Command command, @Nullable HeldLock lock) {
        String header = request.singleHeader(HEADER);
        if (header == null) {
            return null;
        }
        String key = header.strip();
        if (key.length() > 1 && key.startsWith("\"") && key.endsWith("\"")) {
            key = key.substring(1, key.length() - 1);
        }
        if (!KEY.matcher(key).matches()) {
            throw ErrorResponses.badRequest(
                    "invalid_header", HEADER + " must have 1 to 255 visible characters of ASCII");
        }
        // The command and the lock hold all that distinguishes a request, except for its method and its sender.
        MessageDigest digest = Sha256.digest();
        digest.update(request.method().getBytes(StandardCharsets.UTF_8));
        digest.update(ProposalCodec.encode(
                new Proposal(0, List.of(new Write(digested(command, request), null, null, lock)))));
        Caller caller = request.authorization().caller();
        byte[] name = key.getBytes(StandardCharsets.US_ASCII);
        byte[] token = caller.token().getBytes(StandardCharsets.UTF_8);
        if (token.length == 0) {
            return new IdempotencyKey(name, digest.digest(token));
        }
        byte[] asked = copy(digest).digest(owner(command, caller).getBytes(StandardCharsets.UTF_8));
        return IdempotencyKey.ofToken(
                name, digest.digest(token), asked, Sha256.digest().digest(token));
    }

    /**
     * What distinguishes equal requests for a lock or a lease. A replay would give two clients the same one, so only a token of the same
     * name can retry them.
     */
    private static String owner(Command command, Caller caller) {
        boolean acquires = command instanceof Command.Lock || command instanceof Command.GrantLease;
        return !acquires ? "" : caller.name().isEmpty() ? caller.token() : caller.name();
    }

    private static MessageDigest copy(MessageDigest digest) {
        try {
            return (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError("the JDK's SHA-256 can be cloned", e);
        }
    }

    /** Digests are stored, so a request keeps its digest in every release. */
    private static Command digested(Command command, Request request) {
        if (command instanceof Command.RenewLock renew) { // whether it releases depends on the level
            return new Command.RenewLock(renew.key(), renew.fencingToken(), renew.ttlMillis(), renew.ttl());
        }
        if (!(command instanceof Command.Transaction transaction) || !transaction.hasRange()) {
            return command;
        }
        int limit = Math.min(request.limits().maxPageEntries(), DIGESTED_LIMIT);
        UnaryOperator<Operation> limited =
                operation -> operation instanceof Operation.ListRange list && list.limit() == Integer.MAX_VALUE
                        ? new Operation.ListRange(list.range(), limit, list.reverse(), list.values())
                        : operation;
        return new Command.Transaction(
                transaction.compare(),
                transaction.then().stream().map(limited).toList(),
                transaction.otherwise().stream().map(limited).toList());
    }

    /**
     * Returns the outcome of a write, or that of its first attempt if it was replayed.
     *
     * @param headers receives {@code Kv-Revision}, and {@code Idempotency-Replayed} for a replay
     * @throws ProblemException when the write could not be applied, or its response is no longer kept
     */
    public static Outcome requireDone(Outcome result, Map<String, String> headers) {
        Outcome outcome = unwrapped(result, headers);
        if (outcome instanceof Outcome.KeyReused) {
            throw ErrorResponses.keyReused(headers);
        } else if (outcome instanceof Outcome.Evicted evicted) {
            throw ErrorResponses.responseEvicted(evicted, headers);
        }
        return ErrorResponses.requirePossible(outcome, headers);
    }

    /** Like {@link #requireDone}, but returns any outcome and does not throw. */
    public static Outcome unwrapped(Outcome result, Map<String, String> headers) {
        Outcome outcome = result;
        if (result instanceof Outcome.Replayed replayed) {
            headers.put("Idempotency-Replayed", "true");
            outcome = replayed.before();
        }
        headers.put("Kv-Revision", String.valueOf(outcome.revision()));
        return outcome;
    }
}
