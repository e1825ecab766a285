package io.trivet.server.cli.process;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This process's side of {@code bin/jvm.sh}. A JVM that was started in another way has none of the script's properties,
 * and runs as usual.
 *
 * <p>Java has no API for an inherited descriptor, so the script opens two packages for reflection. Opening {@code /dev/fd/N} is no
 * substitute: Linux refuses that for sockets and for another user's pipes, and gives a file a position of its own.
 */
public final class Launcher {
    /**
     * The property with the number of the descriptor that is the user's standard output. Descriptor 1 is for what the
     * JVM prints.
     */
    private static final String OUTPUT = "trivet.output";

    /** The property with the descriptor of a pipe that holds one byte, which {@link #confirmExitCode} consumes. */
    private static final String RECEIPT = "trivet.receipt";

    /** The property with the script's PID. Set if the script waits for this process, which must not outlive it. */
    private static final String PID = "trivet.launcher";

    /** Begins the name of the copy of a variable that the script may change. A copy is "=" and the caller's value, or empty for none. */
    private static final String COPY = "TRIVET_CALLER_";

    private static final long PAUSE_MILLIS = 100;
    private static final int KILLED = 137;

    private Launcher() {}

    /** The user's standard output. */
    public static FileDescriptor output() {
        Integer number = Integer.getInteger(OUTPUT);
        return number == null ? FileDescriptor.out : numbered(new FileDescriptor(), number);
    }

    /**
     * Passes the user's standard output to one child process, in the way that {@link ProcessBuilder#startPipeline}
     * passes a pipe.
     */
    public static Redirect outputForChild() {
        Integer number = Integer.getInteger(OUTPUT);
        if (number == null) {
            return Redirect.INHERIT;
        }
        try {
            Class<? extends Redirect> type =
                    Class.forName("java.lang.ProcessBuilder$RedirectPipeImpl").asSubclass(Redirect.class);
            Constructor<? extends Redirect> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            Method descriptor = type.getDeclaredMethod("getFd");
            descriptor.setAccessible(true);
            Redirect redirect = constructor.newInstance();
            numbered((FileDescriptor) descriptor.invoke(redirect), number);
            return redirect;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java cannot pass a descriptor to a process", e);
        }
    }

    /**
     * Turns this process's environment into that of the script's caller. A variable that is not put again keeps its bytes.
     *
     * @throws IOException if the JVM has altered a value by decoding it
     */
    static void restoreVariables(Map<String, String> environment) throws IOException {
        for (String copy : List.copyOf(environment.keySet())) {
            if (copy.startsWith(COPY)) {
                String name = copy.substring(COPY.length());
                String value = environment.remove(copy);
                if (value == null || value.isEmpty()) {
                    environment.remove(name);
                } else if (!value.substring(1).equals(environment.get(name))) {
                    if (value.contains("\uFFFD")) {
                        throw new IOException("the variable " + name + " is not valid " + Decoding.charset());
                    }
                    environment.put(name, value.substring(1));
                }
            }
        }
    }

    private static FileDescriptor numbered(FileDescriptor descriptor, int number) {
        try {
            Field field = FileDescriptor.class.getDeclaredField("fd");
            field.setAccessible(true);
            field.setInt(descriptor, number);
            return descriptor;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java cannot use an inherited descriptor", e);
        }
    }

    /** Confirms to the script that the exit code is the command's, and not that of a JVM that has failed. */
    public static void confirmExitCode() throws IOException {
        Integer number = Integer.getInteger(RECEIPT);
        if (number != null) {
            try (FileInputStream receipt = new FileInputStream(numbered(new FileDescriptor(), number))) {
                receipt.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    /** Halts this process soon after the script was killed. SIGKILL is the signal that the script cannot forward. */
    public static void exitWithScript() {
        Long pid = Long.getLong(PID);
        if (pid != null) {
            Thread.ofPlatform().name("trivet-launcher").daemon().start(() -> follow(pid));
        }
    }

    private static void follow(long pid) {
        try {
            while (!hasLost(pid)) {
                Thread.sleep(PAUSE_MILLIS);
            }
            Runtime.getRuntime().halt(KILLED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Whether the script is no longer an ancestor of this process. A killed process counts as alive until it is reaped,
     * but its children are reparented at once. A parent that cannot be seen proves nothing, as when file descriptors
     * are exhausted.
     */
    private static boolean hasLost(long pid) {
        Optional<ProcessHandle> parent = ProcessHandle.current().parent();
        return parent.isPresent()
                && Stream.iterate(parent, Optional::isPresent, each -> each.flatMap(ProcessHandle::parent))
                        .flatMap(Optional::stream)
                        .noneMatch(ancestor -> ancestor.pid() == pid);
    }
}
