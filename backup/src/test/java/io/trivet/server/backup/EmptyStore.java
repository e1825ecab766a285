package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** A source that needs no node. Its store has no records. */
record EmptyStore(Path checkpoint, Wait before) implements Source {
    /** What happens before the first byte. */
    interface Wait {
        void run() throws InterruptedException;
    }

    /**
     * @param folder must not exist
     * @param commands that the store has applied
     */
    static EmptyStore in(Path folder, String clusterId, Command... commands) {
        Path checkpoint = folder.resolve("checkpoint");
        try (Store store =
                Store.open(folder.resolve("store"), clusterId, new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            for (Command command : commands) {
                byte[] proposal = ProposalCodec.encode(new Proposal(1, command));
                store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(proposal))));
            }
            store.checkpoint(checkpoint);
            CheckpointManifest.write(checkpoint, "test", Instant.EPOCH);
        }
        return new EmptyStore(checkpoint, () -> {});
    }

    EmptyStore after(Wait wait) {
        return new EmptyStore(checkpoint, wait);
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        try {
            before.run();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        BackupFile.write(checkpoint, out);
    }

    @Override
    public Kind blame() {
        return Kind.NODE;
    }

    /** Saves it, where a failure is one of the test. */
    Target.Saved saveTo(Target target) {
        try {
            return target.save(this, Progress.NONE);
        } catch (BackupException e) {
            throw new IllegalStateException(e);
        }
    }
}
