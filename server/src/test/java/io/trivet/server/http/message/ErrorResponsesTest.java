package io.trivet.server.http.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ErrorResponsesTest {
    @Test
    void when_aMemberIsTooOld_then_itIsNoUseToTryAgain() {
        Response answer = ErrorResponses.response(FailureException.unavailable(Cause.UPGRADE_ALL_MEMBERS, "x"), true);
        assertEquals(501, answer.status());
        assertFalse(answer.headers().containsKey("Retry-After"));
        String body = new String(((Body.Whole) answer.body()).bytes(), StandardCharsets.UTF_8);
        assertTrue(body.contains("\"code\":\"upgrade_all_members\",\"outcome\":\"not_applied\""), body);
    }
}
