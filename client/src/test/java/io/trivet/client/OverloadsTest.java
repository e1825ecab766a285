package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OverloadsTest {
    @Test
    void when_oneClientHasACall_then_theOtherHasItToo() {
        assertEquals(
                calls(TrivetClient.class, "builder", "async", "close", "stream", "lock", "elect", "register", "cache"),
                calls(AsyncTrivetClient.class, "listWithLocks", "nextWithLocks"));
    }

    @ParameterizedTest
    @ValueSource(classes = {TrivetClient.class, AsyncTrivetClient.class, Operation.class})
    void when_aCallTakesOptions_then_theyCanBeLeftOut(Class<?> type) {
        List<String> calls = calls(type);
        for (String call : calls) {
            assertTrue(calls.contains(call.replaceFirst(", \\S+Options\\S*>", "")), call);
        }
    }

    private static List<String> calls(Class<?> type, String... except) {
        return Stream.of(type.getMethods())
                .filter(method -> !List.of(except).contains(method.getName()))
                .map(method -> method.getName() + List.of(method.getGenericParameterTypes()))
                .sorted()
                .toList();
    }
}
