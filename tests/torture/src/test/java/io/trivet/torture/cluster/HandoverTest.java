package io.trivet.torture.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code handover.c}, with which tests that pass by luck are found. */
class HandoverTest {
    /** It writes 5,000 times, and says how often it has stood still. */
    private static final String PROGRAM = "i=0; while [ $i -lt 5000 ]; do echo > /dev/null; i=$((i + 1)); done;"
            + " sed -n 's/^voluntary_ctxt_switches:[^0-9]*//p' /proc/$$/status";

    /** It does so once in 25 writes. */
    private static final int OFTEN = 100;

    @TempDir
    private Path folder;

    /** The {@code echo} of other shells does not call what the library replaces. */
    @BeforeEach
    void build() {
        assumeTrue(Tool.installed("dash"), "there is no dash");
        assumeTrue(
                Switch.HANDOVER.missing().isEmpty(),
                () -> Switch.HANDOVER.missing().orElse(""));
    }

    @Test
    void when_aProgramWritesOften_then_itStandsStillNowAndThen() {
        assertTrue(pauses(Map.of()) > OFTEN);
    }

    @Test
    void when_aFileSwitchesItOn_then_itWorksWhileTheFileExists() {
        Switch handover = new Switch(Switch.HANDOVER, folder.resolve("on"));
        assertTrue(pauses(handover.environment(folder)) < OFTEN);
        handover.on();
        assertTrue(pauses(handover.environment(folder)) > OFTEN);
        handover.off();
        assertTrue(pauses(handover.environment(folder)) < OFTEN);
    }

    private static int pauses(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("LD_PRELOAD", Switch.HANDOVER.file().toString());
        String said = Tool.run(Duration.ofSeconds(60), all, List.of("dash", "-c", PROGRAM))
                .checked()
                .output();
        return Integer.parseInt(said.strip());
    }
}
