package io.trivet.torture.fault.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/** What a bad disk does to a file. */
enum Harm {
    BIT,
    /** A sector reads as zeros. */
    SECTOR,
    /** The file is truncated. */
    CUT,
    LOST;

    private static final int SECTOR_BYTES = 512;

    /** Returns what was done, in words. */
    String apply(Path file, long position, Random random) {
        try {
            return switch (this) {
                case BIT -> {
                    int bit = random.nextInt(Byte.SIZE);
                    DataFiles.flip(file, position, bit);
                    yield "bit " + bit + " of byte " + position;
                }
                case SECTOR -> {
                    long start = position / SECTOR_BYTES * SECTOR_BYTES;
                    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        channel.write(ByteBuffer.allocate((int) Math.min(SECTOR_BYTES, channel.size() - start)), start);
                    }
                    yield "the sector at byte " + start;
                }
                case CUT -> {
                    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        channel.truncate(position);
                    }
                    yield "all from byte " + position;
                }
                case LOST -> {
                    Files.delete(file);
                    yield "all";
                }
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
