package io.trivet.torture.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Map;

/** While on, slows or blocks some system calls of one node. The preloaded library determines which. */
public final class Switch implements Preload {

    /** Calls that sync a file do not return; other modes make them slow, or let other calls hang. */
    static final NativeLibrary HANGING_DISK = new NativeLibrary("hangingdisk");

    /** Now and then stalls a thread for some milliseconds, after it has woken another thread or sent something. */
    static final NativeLibrary HANDOVER = new NativeLibrary("handover");

    private final NativeLibrary library;
    private final Path file;

    /** @param file exists while it is on */
    Switch(NativeLibrary library, Path file) {
        this.library = library;
        this.file = file;
    }

    public void on() {
        on("");
    }

    /** @param mode as the library's source explains it */
    public void on(String mode) {
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        Unchecked.run(() -> Files.move(Files.writeString(beside, mode), file, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Turns the switch off, which releases all waiting calls. */
    public void off() {
        Unchecked.run(() -> Files.deleteIfExists(file));
    }

    @Override
    public Path library() {
        return library.file();
    }

    @Override
    public Map<String, String> environment(Path dataDir) {
        return Map.of("TRIVET_" + library.name().toUpperCase(Locale.ROOT), file.toString());
    }
}
