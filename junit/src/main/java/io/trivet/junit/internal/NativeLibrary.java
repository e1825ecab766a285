package io.trivet.junit.internal;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Explains why RocksDB's library cannot be loaded. The system says only "failed to map segment from shared object". */
final class NativeLibrary {
    private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private NativeLibrary() {}

    /** @throws IllegalStateException if a start has failed because the library's directory is mounted {@code noexec} */
    static void checkNoexec(Throwable failure) {
        String chosen = System.getenv().getOrDefault(VARIABLE, "");
        Path directory = Path.of(chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
        if (Throwables.getCausalChain(failure).stream().anyMatch(LinkageError.class::isInstance)
                && isNoexec(directory)) {
            throw new IllegalStateException(
                    "cannot load RocksDB's native library, because " + directory + " is mounted noexec; set "
                            + (chosen.isEmpty() ? "-Djava.io.tmpdir" : VARIABLE) + " to another directory",
                    failure);
        }
    }

    /** On such a mount, access(2) denies execution whatever the file's permissions are. */
    private static boolean isNoexec(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "trivet-probe", null);
            try {
                return probe.toFile().setExecutable(true) && !Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return false;
        }
    }
}
