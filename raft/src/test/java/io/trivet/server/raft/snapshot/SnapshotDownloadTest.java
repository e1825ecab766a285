package io.trivet.server.raft.snapshot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.PlayedLink;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.StoreOptions;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower copies snapshots of leaders, which JRaft's own {@link FileService} reads. The connection is played. */
class SnapshotDownloadTest {
    private static final long UNLIMITED = Long.MAX_VALUE;

    @TempDir
    private Path folder;

    private final Random random = new Random(1);
    private final RaftClientService members = (RaftClientService) Proxy.newProxyInstance(
            RaftClientService.class.getClassLoader(),
            new Class<?>[] {RaftClientService.class},
            (proxy, method, arguments) -> getFile(arguments));
    private long allowed = UNLIMITED;
    private final ManualScheduler clock = new ManualScheduler();
    private long sent;
    private CountDownLatch sending = new CountDownLatch(0);
    private LoadingProgress loading = LoadingProgress.NONE;
    private long freeBytes = UNLIMITED;
    private Runnable whileSending = () -> {};
    private Predicate<GetFileRequest> maySend = request -> true;

    @AutoClose
    private Store followersStore;

    private DownloadGate gate;
    private PartialSnapshot partial;
    private SnapshotDirectories follower;

    @BeforeEach
    void open() {
        followersStore =
                Store.open(folder.resolve("followers-store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        gate = new DownloadGate(
                (now, files) -> {
                    loading = now;
                    return now.totalBytes() - now.loadedBytes() > freeBytes ? "full" : "";
                },
                followersStore::appliedIndex);
    }

    @Test
    void when_theLeaderIsFar_then_piecesOfSeveralFilesAreInFlight_andAreWrittenInOrder() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(6);
            SnapshotReader snapshot = leader.save();
            PlayedLink link = new PlayedLink(clock, Duration.ofMillis(60), 1_000_000_000);
            List<String> inFlight = new ArrayList<>();
            Set<List<String>> seen = new HashSet<>();
            LeaderSnapshot far = new LeaderSnapshot(clock, snapshot.generateURIForCopy(), (request, timeout) -> {
                Message piece = assertDoesNotThrow(() -> send(request));
                inFlight.add(request.getFilename());
                seen.add(List.copyOf(inFlight));
                CompletableFuture<Message> response = link.never();
                long millis = request.getOffset() == 0 ? 70 : 60; // so the second piece of a file passes the first
                clock.at(clock.nanoTime() + Duration.ofMillis(millis).toNanos(), () -> {
                    inFlight.remove(request.getFilename());
                    response.complete(piece);
                });
                return response;
            });

            Path copy = new PartialSnapshot(clock, received(), gate).receive(far, far.meta(), OwnSnapshot.NONE);

            CheckpointManifest manifest = CheckpointManifest.verify(DataFiles.checkpoint(copy));
            assertEquals(manifest.partBytes(), sent);
            assertTrue(seen.stream().anyMatch(files -> Set.copyOf(files).size() > 2), seen::toString);
            assertTrue(seen.stream().anyMatch(files -> Set.copyOf(files).size() < files.size()), seen::toString);
        }
    }

    @Test
    void when_copyIsInterrupted_then_nothingIsSentTwice() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(6);
            SnapshotReader snapshot = leader.save();
            long size = CheckpointManifest.read(checkpoint(snapshot)).partBytes();
            for (int quarters = 1; quarters < 4; quarters++) {
                allowed = quarters * size / 4;
                SnapshotCopier interrupted = copy(snapshot);
                assertEquals(RaftError.ECANCELED, interrupted.getRaftError());
                assertEquals(LoadingProgress.NONE, partial.loading());
            }
            allowed = UNLIMITED;
            requireSame(snapshot, copy(snapshot));
            assertEquals(size, sent);
            assertEquals(new LoadingProgress(size, size), loading);
            assertEquals(LoadingProgress.NONE, partial.loading());
        }
    }

    @Test
    @Tag("gate")
    void when_leaderHasNewerSnapshot_then_theFilesOfBothAreKept() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(6);
            allowed = 4 << 20;
            assertFalse(copy(leader.save()).isOk());
            leader.write(1);
            allowed = UNLIMITED;
            SnapshotReader newer = leader.save();
            requireSame(newer, copy(newer));
            long size = CheckpointManifest.read(checkpoint(newer)).partBytes();
            assertTrue(sent < size + (1 << 20), () -> sent + " bytes were sent of " + size);
        }
    }

    @Test
    void when_aLoadedSnapshotIsFollowedByAnother_then_onlyTheNewFilesAreSent_andNeedSpace() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(6);
            SnapshotReader first = leader.save();
            requireSame(first, copy(first));
            leader.write(1);
            SnapshotReader newer = leader.save();
            sent = 0;
            freeBytes = 2 << 20;
            requireSame(newer, copy(newer));
            assertTrue(sent < 2 << 20, () -> sent + " bytes were sent");
            assertEquals(loading.totalBytes(), loading.loadedBytes());
        }
    }

    @Test
    void when_theOwnSnapshotIsDamaged_then_itsFilesAreSent() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(2);
            for (Path file : Disk.list(checkpoint(copy(leader.save()).getReader()))) {
                if (ImmutableFiles.isImmutable(file)) {
                    Files.write(file, new byte[(int) Files.size(file)]);
                }
            }
            leader.write(1);
            SnapshotReader newer = leader.save();
            requireSame(newer, copy(newer));
        }
    }

    @Test
    void when_theSnapshotDoesNotFit_then_nothingIsWrittenUntilItDoes() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(2);
            SnapshotReader snapshot = leader.save();
            long size = CheckpointManifest.read(checkpoint(snapshot)).partBytes();
            freeBytes = size - 1;
            assertEquals(RaftError.EBUSY, copy(snapshot).getRaftError());
            assertEquals(List.of(), Disk.list(received()));
            assertEquals("full", gate.refusal().shortage());
            assertEquals(new LoadingProgress(0, size), partial.loading());
            freeBytes = size;
            requireSame(snapshot, copy(snapshot));
            assertEquals("", gate.refusal().shortage());
            assertEquals(LoadingProgress.NONE, partial.loading());
        }
    }

    @Test
    void when_othersTakeTheSpaceMeanwhile_then_theCopyStops_andGoesOnLater() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(6);
            SnapshotReader snapshot = leader.save();
            long size = CheckpointManifest.read(checkpoint(snapshot)).partBytes();
            whileSending = () -> freeBytes = sent > 1 << 20 ? 0 : UNLIMITED;
            assertEquals(RaftError.EBUSY, copy(snapshot).getRaftError());
            assertTrue(sent < size - (1 << 20), () -> sent + " bytes were sent of " + size);
            whileSending = () -> freeBytes = UNLIMITED;
            sent = loading.loadedBytes(); // the pieces in flight were dropped
            requireSame(snapshot, copy(snapshot));
            assertEquals(size, sent);
        }
    }

    /** Reading it for each file would take hours with a year's files. */
    @Test
    void when_theManifestWasSent_then_theLeaderDoesNotReadItForEachFile() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotReader snapshot = leader.save();
            maySend = leader.owner.offers()::maySend;
            whileSending = () -> {
                if (sent > 0) {
                    checkpoint(snapshot)
                            .resolve(CheckpointManifest.FILE_NAME)
                            .toFile()
                            .delete();
                }
            };

            SnapshotCopier copier = copy(snapshot);

            assertTrue(copier.isOk(), copier::toString);
        }
    }

    /** JRaft ends the node for EIO. */
    @Test
    void when_aWriteFails_then_theNodeEndsUnlessTheDiskIsFull() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotReader snapshot = leader.save();
            Files.createDirectories(Disk.parent(received()));
            Files.createFile(received());
            freeBytes = 0;
            assertEquals(RaftError.EBUSY, copy(snapshot).getRaftError());
            freeBytes = UNLIMITED;
            assertEquals(RaftError.EIO, copy(snapshot).getRaftError());
        }
    }

    /** It takes entries again, so a shortage has to stop the writes. */
    @Test
    void when_anotherLeaderSendsTheLog_then_theNodeWaitsForSpaceNoLonger() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            freeBytes = 0;
            assertFalse(copy(leader.save()).isOk());
            byte[] entry = ProposalCodec.encode(new Proposal(1, new Command.Compact(0)));
            followersStore.apply(List.of(new Entry(1, 1, ByteBuffer.wrap(entry))));
            assertEquals("", gate.refusal().shortage());
            assertEquals(LoadingProgress.NONE, partial.loading());
        }
    }

    @Test
    void when_anotherNodeLeads_then_nothingOfTheFirstIsInTheSnapshot() throws Exception {
        try (Leader first = new Leader("n1");
                Leader second = new Leader("n2")) {
            first.write(3);
            second.write(4);
            allowed = 2 << 20;
            assertFalse(copy(first.save()).isOk());
            allowed = UNLIMITED;
            SnapshotReader snapshot = second.save();
            requireSame(snapshot, copy(snapshot));
        }
    }

    /** As after a power failure. */
    @Test
    void when_whatHasArrivedIsDamaged_then_itIsSentAgain() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(3);
            SnapshotReader snapshot = leader.save();
            allowed = 2 << 20;
            assertFalse(copy(snapshot).isOk());
            for (Path file : Disk.list(received())) {
                if (file.toString().endsWith(".part")) {
                    Files.write(file, new byte[1000]);
                }
            }
            allowed = UNLIMITED;
            requireSame(snapshot, copy(snapshot));
        }
    }

    @Test
    void when_theLeadersFileIsDamaged_then_itIsNotSentAndTheLeaderKnows() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotReader snapshot = leader.save();
            Path table = damageLargestTable(snapshot);
            maySend = leader.owner.offers()::maySend;

            assertEquals(RaftError.ECANCELED, copy(snapshot).getRaftError());

            assertTrue(sent < Files.size(table), () -> sent + " bytes were sent");
            assertTrue(leader.health.corruption().detail().contains(table.toString()));
        }
    }

    /** JRaft ends the node for EIO. */
    @Test
    void when_aLeaderOfAnEarlierReleaseSendsDamage_then_itIsNotKeptAndThisNodeGoesOn() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotReader snapshot = leader.save();
            String table = damageLargestTable(snapshot).getFileName().toString();

            SnapshotCopier copier = copy(snapshot);

            assertEquals(RaftError.ECANCELED, copier.getRaftError());
            assertTrue(copier.getErrorMsg().contains("is damaged"), copier::toString);
            assertTrue(Disk.list(received()).stream()
                    .noneMatch(file -> file.toString().contains(table)));
        }
    }

    @Test
    void when_theLastIndexOfASnapshotIsDamaged_then_itIsNeitherSentNorLoaded() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            Path meta = Path.of(leader.save().getPath(), "__raft_snapshot_meta");
            String bytes = Files.readString(meta, StandardCharsets.ISO_8859_1);
            Files.writeString(meta, bytes.replace("\b\1\20\1", "\b\3\20\1"), StandardCharsets.ISO_8859_1);
            SnapshotReader snapshot = leader.snapshots.open();
            assertEquals(3, snapshot.load().getLastIncludedIndex());
            maySend = leader.owner.offers()::maySend;

            assertFalse(copy(snapshot).isOk());
            assertFalse(leader.owner.load(snapshot));
            assertNotNull(leader.health.corruption());
        }
    }

    private static Path damageLargestTable(SnapshotReader snapshot) throws Exception {
        Path table = Disk.list(checkpoint(snapshot)).stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 2] ^= 1;
        Files.write(table, bytes);
        return table;
    }

    /** JRaft does so when this node has not heard its leader for a moment. */
    @Test
    void when_copyIsCancelledWhileTheLeaderSends_then_itGoesOn() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotReader snapshot = leader.save();
            sending = new CountDownLatch(1);
            SnapshotCopier copier = start(snapshot);
            copier.cancel();
            sending.countDown();
            copier.join();
            requireSame(snapshot, copier);
        }
    }

    /** JRaft closes it when this node does not answer for a moment. */
    @Test
    void when_leaderClosesTheSnapshot_then_theCopyGoesOn() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotReader snapshot = leader.save();
            requireSame(snapshot, copyClosedFor(Duration.ofSeconds(59), snapshot));
        }
    }

    /** Its files take space, and the member gets a newer one. */
    @Test
    void when_leaderHasClosedTheSnapshotAMinuteAgo_then_itSendsNothingMore() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            SnapshotCopier copier = copyClosedFor(Duration.ofSeconds(60), leader.save());
            assertEquals(RaftError.ECANCELED, copier.getRaftError());
        }
    }

    /** Copies a snapshot that the leader closes before it sends anything. */
    private SnapshotCopier copyClosedFor(Duration time, SnapshotReader snapshot) throws Exception {
        sending = new CountDownLatch(1);
        SnapshotCopier copier = start(snapshot);
        snapshot.close();
        clock.advance(time);
        sending.countDown();
        copier.join();
        return copier;
    }

    /** Or JRaft's threads would all wait for one copy. */
    @Test
    void when_leaderOffersTheSnapshotAgain_then_onlyOneThreadWaits() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(1);
            sending = new CountDownLatch(1);
            SnapshotCopier copier = start(leader.save());
            CompletableFuture<Void> one = CompletableFuture.runAsync(() -> join(copier), this::inNewThread);
            CompletableFuture<Void> other = CompletableFuture.runAsync(() -> join(copier), this::inNewThread);
            CompletableFuture.anyOf(one, other).get(30, TimeUnit.SECONDS);
            assertFalse(one.isDone() && other.isDone());
            sending.countDown();
            CompletableFuture.allOf(one, other).get(30, TimeUnit.SECONDS);
            assertTrue(copier.isOk(), copier::toString);
        }
    }

    private void inNewThread(Runnable task) {
        new Thread(task).start();
    }

    private static void join(SnapshotCopier copier) {
        try {
            copier.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void when_nodeSavesSnapshot_then_onlyNewerDataOfTheLeaderIsKept() throws Exception {
        try (Leader leader = new Leader("n1")) {
            leader.write(3);
            allowed = 2 << 20;
            assertFalse(copy(leader.save()).isOk());
            partial.discardUpTo(leader.store.appliedIndex() - 1);
            assertTrue(Files.exists(received()));
            partial.discardUpTo(leader.store.appliedIndex());
            assertFalse(Files.exists(received()));
        }
    }

    private SnapshotCopier copy(SnapshotReader offered) throws Exception {
        SnapshotCopier copier = start(offered);
        clock.advance(Duration.ofSeconds(1)); // for one that finds no space
        copier.join();
        return copier;
    }

    /** Begins to copy, as after a restart of the follower. */
    private SnapshotCopier start(SnapshotReader offered) {
        partial = new PartialSnapshot(clock, received(), gate);
        follower = folders(
                "follower",
                partial,
                new Snapshots(clock, followersStore, "test", new DiskHealth(clock), new Metrics()));
        SnapshotCopierOptions options = new SnapshotCopierOptions();
        options.setRaftClientService(members);
        return follower.startToCopyFrom(offered.generateURIForCopy(), options);
    }

    private Path received() {
        return DataFiles.download(folder.resolve("follower"));
    }

    private SnapshotDirectories folders(String name, PartialSnapshot received, Snapshots owner) {
        NodeOptions options = new NodeOptions();
        options.setSnapshotUri(folder.resolve(name).toString());
        options.setRaftOptions(new RaftOptions());
        SnapshotDirectories folders = new SnapshotDirectories(clock, options, received, owner, clock.timer("test"));
        assertTrue(folders.init(null));
        folders.setServerAddr(new Endpoint("[fd00::1]", 7001));
        return folders;
    }

    private static Path checkpoint(SnapshotReader snapshot) {
        return Path.of(snapshot.getPath(), DataFiles.STORE);
    }

    private void requireSame(SnapshotReader offered, SnapshotCopier copier) throws Exception {
        assertTrue(copier.isOk(), copier::toString);
        SnapshotReader copied = copier.getReader();
        assertEquals(offered.load(), copied.load());
        assertEquals(offered.listFiles(), copied.listFiles());
        assertEquals(CheckpointManifest.read(checkpoint(offered)), CheckpointManifest.verify(checkpoint(copied)));
        assertFalse(Files.exists(received()));
    }

    @SuppressWarnings("unchecked") // the arguments of RaftClientService.getFile
    private Object getFile(Object[] arguments) throws InterruptedException {
        RpcResponseClosure<GetFileResponse> done = (RpcResponseClosure<GetFileResponse>) arguments[3];
        if (send((GetFileRequest) arguments[1]) instanceof GetFileResponse piece) {
            done.setResponse(piece);
            done.run(Status.OK());
        } else {
            done.run(new Status(RaftError.EINTERNAL, "the connection was lost"));
        }
        return null;
    }

    /** Responds to a request, until enough was sent. Counts the bytes of the store's files. */
    private Message send(GetFileRequest request) throws InterruptedException {
        sending.await();
        whileSending.run();
        Message message = sent >= allowed || !maySend.test(request)
                ? ErrorResponse.getDefaultInstance()
                : FileService.getInstance().handleGetFile(request, null);
        if (!(message instanceof GetFileResponse whole)) {
            return message;
        }
        int bytes = (int) Math.min(whole.getData().size(), request.getCount()); // as GetFileProcessor
        if (request.getFilename().startsWith(DataFiles.STORE)
                && !request.getFilename().endsWith(CheckpointManifest.FILE_NAME)) {
            sent += bytes;
        }
        return whole.toBuilder()
                .setData(whole.getData().substring(0, bytes))
                .setEof(whole.getEof() && bytes == whole.getData().size())
                .build();
    }

    /** A node with a store and its snapshots. */
    private final class Leader implements AutoCloseable {
        private final Path home;
        private final Store store;
        private final DiskHealth health = new DiskHealth(clock);
        private final Snapshots owner = new Snapshots(clock, followersStore, "test", health, new Metrics());
        private final SnapshotDirectories snapshots;

        Leader(String name) {
            home = folder.resolve(name);
            store = Store.open(home.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
            snapshots = folders(name + "/snapshot", new PartialSnapshot(clock, home.resolve("received"), gate), owner);
        }

        /** Writes values that cannot be compressed. */
        void write(int mebibytes) {
            for (int i = 0; i < mebibytes; i++) {
                byte[] value = new byte[1 << 20];
                random.nextBytes(value);
                long index = store.appliedIndex() + 1;
                Command put =
                        new Command.Put(("k" + index).getBytes(StandardCharsets.UTF_8), value, "", Condition.ALWAYS);
                ByteBuffer entry = ByteBuffer.wrap(ProposalCodec.encode(new Proposal(1, put)));
                store.apply(List.of(new Entry(index, 1, entry)));
            }
        }

        SnapshotReader save() throws Exception {
            SnapshotWriter writer = snapshots.create();
            Path checkpoint = Path.of(writer.getPath(), DataFiles.STORE);
            store.checkpoint(checkpoint);
            CheckpointManifest.write(checkpoint, "test", Instant.now());
            Snapshots.addFiles(writer, checkpoint);
            writer.saveMeta(SnapshotMeta.newBuilder()
                    .setLastIncludedIndex(store.appliedIndex())
                    .setLastIncludedTerm(1)
                    .build());
            writer.close();
            return snapshots.open();
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
