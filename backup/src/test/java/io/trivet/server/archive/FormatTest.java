package io.trivet.server.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names, segments, and the ranges that names tell. */
class FormatTest {
    private static final TimelineId TIMELINE = new TimelineId("shop", "0af3", 2);
    private static final Instant TIME = Instant.parse("2026-12-31T14:05:07.120Z");
    private static final String SEGMENT =
            "shop/0af3-2/log/2026-12-31/000000000004-000000000007.3.1007-u9-20261231T140507.120Z-00c0ffee.log.age";

    private static Point point(long index) {
        return new Point(new Stamp(index, 3, 1000 + index), 9, false, TIME);
    }

    private static Entry entry(long index) {
        Command delete = new Command.Delete(new byte[] {'k'}, Condition.ALWAYS);
        return new Entry(index, 3, ByteBuffer.wrap(ProposalCodec.encode(new Proposal(1000 + index, delete))));
    }

    private static byte[] segment() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SegmentWriter writer = new SegmentWriter(bytes, point(4).stamp());
        writer.add(entry(5));
        writer.add(entry(7));
        writer.finish(ObjectName.parse(SEGMENT));
        return bytes.toByteArray();
    }

    private static ArchiveSegment read(String name, byte[] bytes) throws IOException {
        return ArchiveSegment.read(ObjectName.parse(name), new ByteArrayInputStream(bytes));
    }

    private static byte[] unzipped() throws IOException {
        return new GZIPInputStream(new ByteArrayInputStream(segment())).readAllBytes();
    }

    private static byte[] zip(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    @Test
    void when_aForkIsNamed_then_itIsNoSegment_andSortsAfterAllDays() {
        String name = "shop/abc-1/log/fork-10-12-9f3a-to-731.txt";
        Fork fork = new Fork(new TimelineId("shop", "abc", 1), 10, 12, "9f3a", new TimelineId("shop", "abc", 731));

        assertEquals(name, fork.toString());
        assertEquals(fork, Fork.parse(name));
        assertNull(ObjectName.parse(name));
        assertTrue(name.compareTo(ObjectName.day(fork.timeline(), Instant.parse("9999-01-01T00:00:00Z"))) > 0);
    }

    @Test
    void when_aNameIsParsed_then_itHasAllParts() {
        assertEquals(new ObjectName(TIMELINE, 4, point(7), "00c0ffee", true), ObjectName.parse(SEGMENT));
        ObjectName base = ObjectName.ofBase(TIMELINE, point(10_000_000_000_000L), false);
        assertEquals(base, ObjectName.parse(base.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "..", ".hidden", "a.b_C-1"})
    void when_aClusterHasAnyLegalName_then_itsObjectsStayInOneVisibleDirectory(String cluster) {
        ObjectName name = ObjectName.ofBase(new TimelineId(cluster, "0af3", 1), point(1), true);
        assertFalse(name.toString().startsWith("."));
        assertEquals(name, ObjectName.parse(name.toString()));
    }

    @Test
    void when_aNameIsForeign_then_itIsIgnored() {
        for (String name : List.of(
                SEGMENT + ".part",
                "old/" + SEGMENT,
                SEGMENT.replace("shop", ".."),
                SEGMENT.replace("000000000004", "000000000008"),
                SEGMENT.replace("u9", "u" + "9".repeat(30)),
                SEGMENT.replace("T14", "T25"))) {
            assertNull(ObjectName.parse(name), name);
        }
    }

    @Test
    void when_aSegmentIsRead_then_itHasItsEntries_alsoUnderItsDecryptedName() throws IOException {
        ArchiveSegment written = new ArchiveSegment(point(4).stamp(), List.of(entry(5), entry(7)));
        assertEquals(written, read(SEGMENT, segment()));
        assertEquals(written, read(SEGMENT.replace(".age", ""), segment()));
    }

    @Test
    void when_aSegmentIsCut_changed_orRenamed_then_itIsCorrupt() throws IOException {
        byte[] whole = segment();
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(CorruptException.class, () -> read(SEGMENT, cut));
        }
        for (int at = 0; at < unzipped().length; at++) {
            byte[] changed = unzipped();
            changed[at] ^= 1;
            assertThrows(CorruptException.class, () -> read(SEGMENT, zip(changed)));
        }
        assertThrows(CorruptException.class, () -> read(SEGMENT.replace("0af3", "0af4"), whole));
    }

    @Test
    void when_aSegmentIsNewer_then_itSaysSo() throws IOException {
        byte[] newer = unzipped();
        newer[ArchiveSegment.MAGIC.length()]++;
        assertThrows(NewerFormatException.class, () -> read(SEGMENT, zip(newer)));
    }

    @Test
    void when_objectsAreListedInAnyOrder_then_rangesBeginAtBases_andEndAtGaps() {
        List<ObjectName> names = new ArrayList<>();
        for (int[] span :
                new int[][] {{1, 4}, {3, 3}, {2, 6}, {6, 9}, {9, 9}, {10, 12}, {14, 14}, {15, 20}, {16, 17}, {15, 15}
                }) {
            names.add(ObjectName.ofSegment(TIMELINE, span[0], point(span[1]), true));
        }
        for (int seed = 0; seed < 200; seed++) {
            Collections.shuffle(names, new Random(seed));
            Timeline timeline = new Timeline(TIMELINE);
            names.forEach(name -> timeline.add(name, 1));
            assertEquals(
                    List.of("3..9", "14..14", "15..20"),
                    timeline.ranges().stream()
                            .map(range ->
                                    range.start().index() + ".." + range.end().index())
                            .toList());
        }
    }
}
