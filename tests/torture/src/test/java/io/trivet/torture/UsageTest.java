package io.trivet.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UsageTest {

    @Test
    void when_aFeatureWasUsedOnlyBeforeTheFaults_then_itIsUnused() {
        Usage before = new Usage(Map.of()).with("compactions", 3).with("restarts", 4);
        Usage usage = before.with("compactions", 1_003).since(before);

        assertEquals("used: 1,000 compactions, 0 restarts", usage.toString());
        assertEquals(List.of("there were no restarts"), usage.unused());
    }
}
