package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.log.LogRecord;
import io.trivet.server.log.RecordSource;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JRaftLogStorageTest {
    @TempDir
    private Path folder;

    private final ManualScheduler clock = new ManualScheduler();
    private final DiskHealth health = new DiskHealth(clock);
    private final CommitIndexAdvancer commit = new CommitIndexAdvancer();
    private ConfigurationManager configurations = new ConfigurationManager();

    @Test
    void when_logIsEmpty_then_itsLastIndexIs0() {
        LogStorage log = open();
        assertEquals(1, log.getFirstLogIndex());
        assertEquals(0, log.getLastLogIndex());
        assertTrue(log.truncatePrefix(11)); // a snapshot was installed
        assertEquals(11, log.getFirstLogIndex());
        assertEquals(0, log.getLastLogIndex());
        log.shutdown();
        log = open();
        assertEquals(11, log.getFirstLogIndex());
        assertEquals(1, log.appendEntries(List.of(entry(11))));
        assertEquals(11, log.getLastLogIndex());
        assertEquals(7, log.getEntry(11).getId().getTerm());
        assertNull(log.getEntry(12));
        log.shutdown();
    }

    @Test
    void when_logIsOpened_then_itsConfigurationsAreKnownButNotThoseThatWereReplaced() {
        LogStorage log = open();
        log.appendEntries(List.of(configuration(1, 8001), entry(2), configuration(3, 8003), configuration(4, 8004)));
        log.truncateSuffix(2);
        log.appendEntries(List.of(entry(3), configuration(4, 8005)));
        log.shutdown();
        open().shutdown();
        assertEquals(new LogId(4, 7), configurations.getLastConfiguration().getId());
        assertEquals(
                "127.0.0.1:8005",
                configurations.getLastConfiguration().getConf().toString());
        assertEquals(new LogId(1, 7), configurations.get(3).getId());
    }

    /** It is of before the snapshot, which says who votes now. */
    @Test
    void when_aSnapshotHasReplacedTheLog_then_anOldConfigurationIsForgotten() {
        LogStorage log = open();
        log.appendEntries(List.of(configuration(1, 8001), entry(2)));
        assertTrue(log.truncatePrefix(11));
        log.appendEntries(List.of(entry(11)));
        log.shutdown();
        open().shutdown();
        assertTrue(configurations.getLastConfiguration().isEmpty());
    }

    /** JRaft ends the node if an entry is gone that it has just seen in the log. */
    @Test
    void when_logIsCut_then_itsEntriesCanStillBeReadForAMoment() {
        LogStorage log = open();
        log.appendEntries(List.of(entry(1), entry(2), entry(3), entry(4)));
        assertTrue(log.truncatePrefix(3));
        assertEquals(7, log.getEntry(1).getId().getTerm());
        assertTrue(log.truncatePrefix(4));
        assertNull(log.getEntry(2), "the next cut does the one before");
        assertEquals(7, log.getEntry(3).getId().getTerm());
        log.shutdown();
        log = open();
        assertEquals(3, log.getFirstLogIndex());
        log.shutdown();
    }

    @Test
    void when_logWasCutASecondAgo_then_theNextWriteDeletesTheEntries() {
        LogStorage log = open();
        log.appendEntries(List.of(entry(1), entry(2)));
        assertTrue(log.truncatePrefix(2));
        clock.advance(Duration.ofSeconds(1));
        log.appendEntries(List.of(entry(3)));
        assertNotNull(log.getEntry(1));
        clock.advance(Duration.ofMillis(1));
        log.appendEntries(List.of(entry(4)));
        assertNull(log.getEntry(1));
        log.shutdown();
    }

    /** JRaft takes a missing entry for one of term 0, and reports no error. */
    @Test
    void when_anEntryIsDamaged_then_jraftGetsItAsCorruptedAndNotAsMissing() throws IOException {
        JRaftLogStorage log = open();
        log.appendEntries(List.of(entry(1), entry(2)));
        Path segment = folder.resolve("0000000001.segment");
        Files.write(segment, new byte[(int) Files.size(segment)]);
        assertNotNull(log.getEntry(1));
        assertTrue(log.getEntry(1).isCorrupted());
        assertNull(log.intactEntry(1));
        assertNull(log.getEntry(3));
        log.shutdown();
    }

    @Test
    void when_aReadFailsWithoutDamage_then_theEntryIsNotMissingEither() {
        JRaftLogStorage log = open();
        log.appendEntries(List.of(entry(1), entry(2)));
        log.shutdown();
        assertNotNull(log.getEntry(1));
        assertTrue(log.getEntry(1).isCorrupted());
        assertThrows(StoreException.class, () -> log.getTerm(1));
    }

    @Test
    void when_aRecordIsNoEntry_then_itIsNotMissingEither() throws IOException {
        JRaftLogStorage log = open();
        log.log().append(List.of(new LogRecord(1, EntryType.ENTRY_TYPE_DATA_VALUE, new byte[] {1, 2, 3})));
        assertNotNull(log.getEntry(1));
        assertTrue(log.getEntry(1).isCorrupted());
        log.shutdown();
    }

    @Test
    void when_aReadWaitsForMemory_then_itsEntryIsNotCutOff() throws IOException {
        JRaftLogStorage log = open();
        log.appendEntries(List.of(entry(1), entry(2), entry(3)));
        RecordSource slow = index -> {
            assertTrue(log.truncatePrefix(2));
            assertTrue(log.truncatePrefix(3));
            clock.advance(Duration.ofSeconds(5));
            log.appendEntries(List.of(entry(4)));
            return log.log().read(index);
        };
        assertNotNull(health.reread(slow, 1));
        log.appendEntries(List.of(entry(5)));
        assertEquals(3, log.getFirstLogIndex());
        log.shutdown();
    }

    /** The leader's disk may hang at the first entry since the node has started. */
    @Test
    void when_theFirstEntryIsWritten_then_theLogTellsThatItHoldsUpWhatIsCommitted() {
        JRaftLogStorage log = open();
        List<Long> heldUpFor = new ArrayList<>();
        log.appendEntries(List.of(entry(1, () -> heldUpFor.add(log.holdsUpFor(1)))));
        assertTrue(heldUpFor.stream().anyMatch(nanos -> nanos > 0), heldUpFor::toString);
        assertEquals(0, log.holdsUpFor(2), "nothing is being written");
        log.shutdown();
        JRaftLogStorage again = open();
        heldUpFor.clear();
        again.appendEntries(List.of(entry(2, () -> heldUpFor.add(again.holdsUpFor(1)))));
        assertTrue(heldUpFor.stream().allMatch(nanos -> nanos == 0), heldUpFor::toString);
        again.shutdown();
    }

    @Test
    void when_oneAppendHasTwoTerms_then_onlyEntriesOfTheNewestMatchAReadIndex() {
        List<Long> raised = new ArrayList<>();
        commit.started(raised::add);
        LogEntry older = entry(1);
        older.setId(new LogId(1, 6));
        LogStorage log = open();
        log.appendEntries(List.of(older, entry(2), entry(3)));
        for (long index = 1; index <= 4; index++) {
            commit.committed(new ReadIndex(index, 7));
        }
        assertEquals(List.of(2L, 3L), raised);
        log.shutdown();
    }

    private JRaftLogStorage open() {
        JRaftLogStorage log = new JRaftLogStorage(clock, folder, new WriteMetrics(new Metrics()), commit, health);
        configurations = new ConfigurationManager();
        assertTrue(log.init(options()));
        return log;
    }

    private LogStorageOptions options() {
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("test");
        options.setConfigurationManager(configurations);
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        return options;
    }

    private static LogEntry entry(long index) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, 7));
        entry.setData(ByteBuffer.wrap(("entry " + index).getBytes(StandardCharsets.UTF_8)));
        return entry;
    }

    /** @param used runs each time that the log asks for the entry's index, as it does during the write */
    private LogEntry entry(long index, Runnable used) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA) {
            @Override
            public LogId getId() {
                clock.advance(Duration.ofMillis(1));
                used.run();
                return super.getId();
            }
        };
        entry.setId(new LogId(index, 7));
        entry.setData(ByteBuffer.allocate(0));
        return entry;
    }

    private static LogEntry configuration(long index, int port) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setId(new LogId(index, 7));
        entry.setPeers(List.of(new PeerId("127.0.0.1", port)));
        return entry;
    }
}
