package io.trivet.bench.load.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class EventParserTest {
    private final List<String> heard = new ArrayList<>();

    private final WatchListener listener = new WatchListener() {
        @Override
        public void begun(long revision) {
            heard.add("begun " + revision);
        }

        @Override
        public void changed(long revision) {
            heard.add("changed " + revision);
        }

        @Override
        public void closed(String why) {
            heard.add(why);
        }
    };

    @Test
    void when_eventsCome_then_thoseWithDataCount() {
        String stream = "id: 7\n\nid: 8\ndata: {\"id: 9\"}\n\n:\n\nid: 8\n\nid: 12@3fa9\ndata: {}\n\n";
        for (int size = 1; size <= stream.length(); size++) {
            heard.clear();
            EventParser parser = new EventParser(listener);
            for (int at = 0; at < stream.length(); at += size) {
                String part = stream.substring(at, Math.min(at + size, stream.length()));
                parser.read(Unpooled.copiedBuffer(part, StandardCharsets.US_ASCII));
            }
            assertEquals(List.of("begun 7", "changed 8", "changed 12"), heard, "in parts of " + size);
        }
    }
}
