package io.trivet.bench.load.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.torture.options.UsageException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class FailoverOptionsTest {

    @Test
    void when_aShareIsGiven_then_nothingFails() throws UsageException {
        assertEquals(0, FailoverOptions.parse(List.of()).share());
        FailoverOptions options = FailoverOptions.parse(List.of("--share", "10", "--seconds", "5"));
        assertEquals(10, options.share());
        assertEquals(Duration.ofSeconds(5), options.time());
        assertThrows(UsageException.class, () -> FailoverOptions.parse(List.of("--share", "0")));
    }
}
