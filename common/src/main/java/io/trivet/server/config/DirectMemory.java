package io.trivet.server.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** The memory outside the heap that the caches share with the connections. Stateless. */
public final class DirectMemory {
    private DirectMemory() {}

    /** How many bytes the JVM allows: as many as for the heap, unless {@code -XX:MaxDirectMemorySize} is set. */
    public static long limit() {
        long set = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
        return set > 0 ? set : Runtime.getRuntime().maxMemory();
    }
}
