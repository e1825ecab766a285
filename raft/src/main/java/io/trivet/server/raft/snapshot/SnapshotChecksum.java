package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.UnknownFieldSet;
import io.trivet.statemachine.command.CorruptException;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A checksum for JRaft's metadata of a snapshot: its last entry and its voters. With a wrong index, a node would skip
 * entries. It is a field that JRaft's message does not know. Snapshots of releases up to 0.5.0 lack it. Stateless.
 */
final class SnapshotChecksum {

    private static final int FIELD = 100;

    private SnapshotChecksum() {}

    static SnapshotMeta addTo(SnapshotMeta meta) {
        SnapshotMeta plain = meta.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        CRC32C sum = new CRC32C();
        sum.update(plain.toByteArray());
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addFixed32((int) sum.getValue())
                .build();
        return plain.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(FIELD, field).build())
                .build();
    }

    /** @throws CorruptException when the snapshot has a checksum, and that differs */
    static void verify(SnapshotReader snapshot) {
        verify(snapshot.load(), Path.of(snapshot.getPath()));
    }

    /** @param snapshot its directory, for the message */
    static void verify(@Nullable SnapshotMeta meta, Path snapshot) {
        if (meta != null && !meta.getUnknownFields().asMap().isEmpty() && !meta.equals(addTo(meta))) {
            throw new CorruptException(
                    "the file " + snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE)
                            + " is damaged: its checksum differs",
                    null);
        }
    }
}
