package io.trivet.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.JavaProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS 1.3 replaces a connection's keys after 128 GiB. A JVM reads that limit once, so a lower one needs a process of its own. */
@Tag("gate")
class TlsKeyUpdateTest {
    @Test
    void when_keysAreReplacedWhileBothSidesSend_then_theConnectionGoesOn(@TempDir Path folder) throws Exception {
        Process process =
                JavaProcess.of(TlsKeyUpdateTest.class, folder.toString()).start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, process.waitFor(), output);
        } finally {
            process.destroyForcibly();
        }
    }

    @SuppressWarnings("JUnitMethodInvoked") // this process has no test runner
    public static void main(String[] arguments) throws Exception {
        Security.setProperty("jdk.tls.keyLimits", "AES/GCM/NoPadding KeyUpdate 2^17");
        TlsPeerConnectionTest.files = Path.of(arguments[0]);
        PeerConnectionTest echo = new TlsPeerConnectionTest();
        echo.listen();
        try {
            echo.when_messagesOfAnySizeGoAtTheSameTime_then_eachGetsItsAnswer();
        } finally {
            echo.close();
        }
    }
}
