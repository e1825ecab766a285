package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectMemoryTest {
    @Test
    void when_noLimitIsSet_then_itIsThatOfTheHeap() {
        assertEquals(1 << 30, DirectMemory.limit(1 << 30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3g", "3G", "3072m", "03072M", "3145728k", "3221225472", "0xC00m"})
    void when_limitsAreSet_then_theLastCounts(String size) {
        List<String> options = List.of("-XX:MaxDirectMemorySize=1m", "-XX:MaxDirectMemorySize=" + size, "-Xmx512m");

        assertEquals(3L << 30, DirectMemory.limit(options, 512 << 20));
    }
}
