package io.trivet.server.config;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;

/** The memory outside the heap that the caches share with the connections. Stateless. */
final class DirectMemory {
    private static final String OPTION = "-XX:MaxDirectMemorySize=";
    private static final String UNITS = "kmgt";

    private DirectMemory() {}

    /** How many bytes the JVM allows: as many as for the heap, unless {@code -XX:MaxDirectMemorySize} is set. */
    static long limit(long heap) {
        return limit(ManagementFactory.getRuntimeMXBean().getInputArguments(), heap);
    }

    /** @param options the JVM's options, including those from its environment; the last one wins */
    static long limit(List<String> options, long heap) {
        return options.stream()
                .filter(option -> option.startsWith(OPTION))
                .mapToLong(option -> bytes(option.substring(OPTION.length()).toLowerCase(Locale.ROOT)))
                .reduce(heap, (earlier, later) -> later);
    }

    private static long bytes(String size) {
        int power = UNITS.indexOf(size.charAt(size.length() - 1)) + 1;
        String number = power == 0 ? size : size.substring(0, size.length() - 1);
        return (number.startsWith("0x") ? Long.decode(number) : Long.parseLong(number)) << (10 * power);
    }
}
