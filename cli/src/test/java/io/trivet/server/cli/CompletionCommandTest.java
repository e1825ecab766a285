package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CompletionCommandTest {
    @Test
    void when_zshLoadsTheFunction_then_itHasNestedCommandsAndTheirOptions() {
        String function = trivet("completion", "--zsh-function").succeeds().all();

        assertTrue(function.startsWith("#compdef trivet\n"), function);
        assertTrue(function.contains("argument:add) __trivet_member_add ;;"), function);
        assertTrue(function.contains("'*--endpoint=["), function);
    }
}
