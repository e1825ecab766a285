package io.trivet.bench.load.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.UsageException;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class FailoverOptionsTest {

    @Test
    void when_failuresAreNamed_then_onlyTheseAreInjected() {
        assertEquals(
                EnumSet.allOf(Failure.class),
                CommandLines.parse(new FailoverCommand()).failures());
        assertEquals(
                EnumSet.of(Failure.HANG, Failure.CUT),
                CommandLines.parse(new FailoverCommand(), "--failures", "cut,hang")
                        .failures());
        assertThrows(UsageException.class, () -> CommandLines.parse(new FailoverCommand(), "--failures", "fire"));
    }

    @Test
    void when_aShareIsGiven_then_nothingFails() {
        assertEquals(0, CommandLines.parse(new FailoverCommand()).share);
        FailoverCommand options = CommandLines.parse(new FailoverCommand(), "--share", "10", "--seconds", "5");
        assertEquals(10, options.share);
        assertEquals(Duration.ofSeconds(5), options.time);
        assertThrows(UsageException.class, () -> CommandLines.parse(new FailoverCommand(), "--share", "0"));
    }
}
