package io.trivet.server.steps;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file operation of the node under test.
 *
 * @param what such as {@code read data/store/N.sst}
 * @param where the last two classes on the way to it, with their methods, and what sets it apart from others there
 * @param isOfCheck whether it is part of the scrub that {@code trivet check} asks for
 */
record Step(String operation, Path file, String what, String where, boolean isOfCheck) {
    private static final Set<String> CHANGES = Set.of("create", "write", "resize", "mkdir", "rename", "link", "delete");
    private static final Pattern NUMBER = Pattern.compile("[0-9][0-9TZ-]*");
    private static final Pattern LAMBDA = Pattern.compile("lambda\\$|\\$[0-9]+");
    private static final int CALLERS = 2;

    /** To be called by the thread that does it. */
    static Step of(String operation, Path home, Path file) {
        Map<String, String> methods = new LinkedHashMap<>();
        StackWalker.getInstance().forEach(frame -> {
            String type = frame.getClassName();
            if (isOfProduct(type)) {
                methods.putIfAbsent(
                        type.substring(type.lastIndexOf('.') + 1).split("\\$", 2)[0], frame.getMethodName());
            }
        });
        boolean isOfCheck = methods.containsKey("CheckRun") && methods.containsKey("ScrubPass");
        String callers = methods.entrySet().stream()
                .limit(CALLERS)
                .map(caller -> caller.getKey() + "."
                        + LAMBDA.matcher(caller.getValue()).replaceAll(""))
                .collect(Collectors.joining(" from "));
        String purpose = isOfCheck ? " for a check" : methods.containsKey("Replicator") ? " for a follower" : "";
        String kind = NUMBER.matcher(home.relativize(file).toString()).replaceAll("N");
        return new Step(
                operation,
                file,
                operation + " " + (kind.isEmpty() ? "." : kind),
                (callers.isEmpty() ? "RocksDB" : callers) + purpose,
                isOfCheck);
    }

    /** Without the classes that only wrap file operations. */
    private static boolean isOfProduct(String type) {
        return (type.startsWith("io.trivet.") || type.startsWith("com.alipay."))
                && !type.contains(".steps.")
                && !type.contains(".disk.");
    }

    /** Steps with the same name are of one kind. */
    String name() {
        return what + " in " + where;
    }

    /** Whether a kill after the operation may leave other files than one before it. */
    static boolean changes(String operation) {
        return CHANGES.contains(operation);
    }

    static boolean writes(String operation) {
        return changes(operation) || operation.equals("sync");
    }
}
