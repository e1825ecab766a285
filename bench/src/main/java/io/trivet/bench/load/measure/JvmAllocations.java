package io.trivet.bench.load.measure;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import javax.management.JMException;
import javax.management.JMX;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Queries a JVM on this machine over local JMX, because its metrics are updated only at each garbage collection.
 * {@link ThreadKind#PERIODIC} threads are left out.
 */
public final class JvmAllocations implements Allocations {
    private final JMXConnector jmx;
    private final Set<Long> known = new HashSet<>();

    /** The bytes of each periodic thread, also after it has exited. */
    private final Map<Long, Long> periodic = new HashMap<>();

    @SuppressWarnings("BanJNDI") // the address is from a process that the benchmark has started
    public JvmAllocations(long pid) {
        try {
            VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
            try {
                jmx = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
            } finally {
                jvm.detach();
            }
        } catch (AttachNotSupportedException | IOException e) {
            throw new IllegalStateException("cannot attach to the JVM of process " + pid + ": " + e.getMessage(), e);
        }
    }

    @Override
    public long bytes() {
        try {
            ObjectName name = new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME);
            long leftOut = periodicBytes(JMX.newMXBeanProxy(jmx.getMBeanServerConnection(), name, ThreadMXBean.class));
            return (Long) jmx.getMBeanServerConnection().getAttribute(name, "TotalThreadAllocatedBytes") - leftOut;
        } catch (JMException e) {
            throw new IllegalStateException("a node's JVM does not count allocated bytes; update the JDK", e);
        } catch (IOException e) {
            throw new UncheckedIOException("a node's JVM does not respond", e);
        }
    }

    private long periodicBytes(ThreadMXBean threads) {
        long[] started =
                LongStream.of(threads.getAllThreadIds()).filter(known::add).toArray();
        for (ThreadInfo thread : threads.getThreadInfo(started)) {
            if (thread != null && ThreadKind.of(thread.getThreadName()) == ThreadKind.PERIODIC) {
                periodic.put(thread.getThreadId(), 0L);
            }
        }
        periodic.replaceAll((id, bytes) -> Math.max(bytes, threads.getThreadAllocatedBytes(id)));
        return periodic.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void close() {
        Unchecked.run(jmx::close);
    }
}
