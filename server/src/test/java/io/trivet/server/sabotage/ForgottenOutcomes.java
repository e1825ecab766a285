package io.trivet.server.sabotage;

import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.storage.StoreState;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;

/**
 * The outcomes of writes with an idempotency key are forgotten when the leader changes: a write that is repeated afterwards
 * is applied once more.
 */
public final class ForgottenOutcomes {
    private static final Map<String, Long> TERMS = new ConcurrentHashMap<>();

    private ForgottenOutcomes() {}

    @Advice.OnMethodExit
    static void find(
            @Advice.Argument(0) IdempotencyKey key,
            @Advice.FieldValue("state") StoreState state,
            @Advice.Return(readOnly = false, typing = Typing.DYNAMIC) Object kept) {
        if (isOfEarlierTerm(key.value(), state.appliedTerm())) {
            kept = null;
        }
    }

    /** Whether the key came first in an earlier term. */
    public static boolean isOfEarlierTerm(byte[] key, long term) {
        Long first = TERMS.putIfAbsent(new String(key, StandardCharsets.ISO_8859_1), term);
        return first != null && first < term;
    }
}
