package io.trivet.server.raft.repair;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.SmallFile;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The file {@code raft/meta/marks}. It is not synced: with an old file, or a torn one, this node only knows less. Releases up to 0.5.0
 * ignore it.
 *
 * @param incarnation the id of the cluster incarnation in which it was written
 * @param members the Raft addresses of all members; a repair needs them when the store is unreadable
 * @param positions the acknowledged positions, by the members' instances
 */
record PositionsFile(String incarnation, List<Address> members, Map<String, AcknowledgedPosition> positions) {
    private static final int VERSION = 1;

    /** Reads the file. The result is empty if there is no intact file of that cluster incarnation. */
    static PositionsFile read(Path raft, String incarnation) throws IOException {
        PositionsFile found =
                SmallFile.read(DataFiles.positions(raft), PositionsFile::decode).content();
        return found != null && found.incarnation().equals(incarnation)
                ? found
                : new PositionsFile(incarnation, List.of(), Map.of());
    }

    private static PositionsFile decode(byte[] bytes) throws IOException {
        ByteReader file = new ByteReader(bytes, "the marks");
        byte[] content = file.bytes();
        if (file.counter() != checksum(content)) {
            throw new IOException("its checksum differs");
        }
        ByteReader in = new ByteReader(content, "the marks");
        in.version(VERSION);
        return new PositionsFile(
                in.text(), in.list(Integer.BYTES, one -> Address.parse(one.text())), readPositions(in));
    }

    /** Overwrites the file in place: replacing it would make the log's next sync wait for the file system's journal. */
    void write(Path raft) throws IOException {
        ByteWriter out = new ByteWriter(1 << 10)
                .unsignedByte(VERSION)
                .text(incarnation)
                .list(members, (member, to) -> to.text(member.toString()));
        byte[] content = writePositions(positions, out).toBytes();
        try (FileChannel file =
                Disk.createFile(DataFiles.positions(raft), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap(new ByteWriter(content.length)
                            .bytes(content)
                            .counter(checksum(content))
                            .toBytes()),
                    0);
        }
    }

    private static long checksum(byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return sum.getValue();
    }

    static ByteWriter writePositions(Map<String, AcknowledgedPosition> positions, ByteWriter out) {
        return out.list(
                List.copyOf(positions.entrySet()),
                (position, to) -> position.getValue().write(to.text(position.getKey())));
    }

    static Map<String, AcknowledgedPosition> readPositions(ByteReader in) {
        return in.list(Integer.BYTES, one -> Map.entry(one.text(), AcknowledgedPosition.read(one))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, AcknowledgedPosition::merge));
    }
}
