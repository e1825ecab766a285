package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durations of {@code archive run}, where a unit that is too small deletes the archive's history, or burdens the nodes. */
class KeepOptionTest {
    @ParameterizedTest
    @ValueSource(strings = {"7", "6m", "6M", " 6 M ", "1y"})
    void when_theUnitIsUnclear_then_itIsRefused_andDaysAreSuggested(String keep) {
        String noUrl = ""; // ends the command also if it accepts the duration
        String message = trivet("archive", "run", noUrl, "--unencrypted", "--keep", keep)
                .expect(2, "--keep", "7d", "forever")
                .err();

        assertFalse(message.contains("write 7s"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"24", "1M"})
    void when_theUnitOfBaseEveryIsUnclear_then_secondsAreNotSuggested(String every) {
        trivet("archive", "run", "", "--unencrypted", "--base-every", every).expect(2, "--base-every", "36h");
    }
}
