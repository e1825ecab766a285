package io.trivet.server.cli.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JournalTest {
    private static String written(String... writes) throws IOException {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        Journal journal = new Journal(lines);
        for (String text : writes) {
            journal.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return lines.toString(StandardCharsets.UTF_8);
    }

    @Test
    void when_anEventHasSeveralLines_then_allHaveItsPriority() throws IOException {
        assertEquals(
                "<3>Z ERROR Node - ä\n<3>\tat here\n<4>Z WARN  Node - b\n<7>{\"level\":\"DEBUG\"}\n",
                written("Z ERROR Node - ä\n\tat here\n", "Z WARN  Node - b\n", "{\"level\":\"DEBUG\"}\n"));
    }

    @Test
    void when_aMessageHasAUsersText_then_thatSetsNoPriority() throws IOException {
        assertEquals("<6>Z INFO  Slow - ERROR\n<6><0>a\0<6><0>b\n", written("Z INFO  Slow - ERROR\n<0>a\0<0>b\n"));
    }

    @Test
    void when_otherTextComesInPieces_then_itIsOneError() throws IOException {
        assertEquals("<3>Exception in INFORMER\n", written("Exception in INFORMER", "\n"));
    }
}
