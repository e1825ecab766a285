package io.trivet.simulation.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShorteningTest {
    @Test
    void when_someElementsFailTogether_then_onlyTheyAreLeft() {
        List<Integer> all = IntStream.range(0, 100).boxed().toList();
        List<Integer> culprits = List.of(3, 4, 57, 99);
        assertEquals(culprits, Shortening.of(all, some -> some.containsAll(culprits)));
        assertEquals(List.of(), Shortening.of(all, some -> true));
    }
}
