package io.trivet.torture.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines for programs on this JVM's class path. */
public final class JavaProgram {

    private static final String CLASS_PATH = "-cp";

    private JavaProgram() {}

    /** Runs a program with this JVM's Java. */
    public static List<String> command(List<String> options, String mainClass, List<String> arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return command(java.toString(), options, mainClass, arguments);
    }

    /**
     * Runs a program with the Java of another running process, and all options before the class path on its command
     * line.
     */
    public static List<String> like(long pid, String mainClass, List<String> arguments) {
        Path file = Path.of("/proc", Long.toString(pid), "cmdline");
        List<String> words = List.of(Unchecked.get(() -> Files.readString(file)).split("\0", -1));
        return command(words.get(0), words.subList(1, words.indexOf(CLASS_PATH)), mainClass, arguments);
    }

    private static List<String> command(String java, List<String> options, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(java));
        command.addAll(options);
        command.addAll(List.of(CLASS_PATH, System.getProperty("java.class.path"), mainClass));
        command.addAll(arguments);
        return command;
    }
}
