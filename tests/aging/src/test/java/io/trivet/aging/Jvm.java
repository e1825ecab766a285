package io.trivet.aging;

import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** Measures what this process holds: nodes, clients and archiver together. */
final class Jvm {
    private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)( \\()?");

    private Jvm() {}

    static void measure(Figures.Builder figures) throws IOException, JMException {
        System.gc(); // the second collection frees what cleaners and soft references have kept
        figures.add(Resource.NATIVE_MEMORY, "allocated", Libc.allocatedBytes() >> 10);
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {null},
                        new String[] {String[].class.getName()});

        for (Matcher line = CLASS.matcher(histogram); line.find(); ) {
            String name = line.group(3).replaceAll("(Lambda)[$/].*", "$1");
            boolean hasModule = line.group(4) != null;
            figures.add(hasModule ? Resource.JDK_OBJECTS : Resource.OBJECTS, name, Long.parseLong(line.group(1)));
            figures.add(Resource.HEAP, name, Long.parseLong(line.group(2)) >> 10);
        }

        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            figures.add(Resource.THREADS, thread.getName().replaceAll("\\d+", ""), 1);
        }
        for (Path descriptor : Disk.list(Path.of("/proc/self/fd"))) {
            countDescriptor(figures, descriptor);
        }
    }

    /** RocksDB keeps its files open, and those are counted as files. A deleted one has another suffix here. */
    private static void countDescriptor(Figures.Builder figures, Path descriptor) throws IOException {
        try {
            Path target = Files.readSymbolicLink(descriptor);
            if (!ImmutableFiles.isImmutable(target)) {
                figures.add(
                        Resource.DESCRIPTORS,
                        target.isAbsolute() ? "file" : target.toString().split(":", 2)[0],
                        1);
            }
        } catch (NoSuchFileException e) {
            // It was closed meanwhile.
        }
    }
}
