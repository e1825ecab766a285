package io.trivet.server.http.message;

import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code Idempotency-Key}: a write that is repeated with the same key is done once. */
public final class Idempotency {
    private static final String HEADER = "Idempotency-Key";
    private static final Pattern KEY = Pattern.compile("[!-~]{1,255}");

    private Idempotency() {}

    /**
     * The key of a request; null without the header.
     *
     * @param command stands for the request, and is the same each time that the client sends it
     * @param lock that must be held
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
            throw ErrorAnswers.badRequest("invalid_header", HEADER + " must have 1 to 255 visible characters of ASCII");
        }
        // The command and the lock have all that makes a request another one, but for its method and its sender.
        MessageDigest digest = Sha256.digest();
        digest.update(request.method().getBytes(StandardCharsets.UTF_8));
        digest.update(ProposalCodec.encode(new Proposal(0, List.of(new Write(command, null, null, lock)))));
        digest.update(request.authorization().caller().token().getBytes(StandardCharsets.UTF_8));
        return new IdempotencyKey(key.getBytes(StandardCharsets.US_ASCII), digest.digest());
    }

    /**
     * What a write did, now or when it came first.
     *
     * @param headers get {@code Idempotency-Replayed} in the second case, and {@code Kv-Revision}
     * @throws ProblemException when it could not be done
     */
    public static Outcome requireDone(Outcome ended, Map<String, String> headers) {
        Outcome outcome = unwrapped(ended, headers);
        if (outcome instanceof Outcome.KeyReused) {
            throw ErrorAnswers.keyReused(headers);
        }
        return ErrorAnswers.requirePossible(outcome, headers);
    }

    /** The same, whatever it is. */
    public static Outcome unwrapped(Outcome ended, Map<String, String> headers) {
        Outcome outcome = ended;
        if (ended instanceof Outcome.Replayed replayed) {
            headers.put("Idempotency-Replayed", "true");
            outcome = replayed.before();
        }
        headers.put("Kv-Revision", String.valueOf(outcome.revision()));
        return outcome;
    }
}
