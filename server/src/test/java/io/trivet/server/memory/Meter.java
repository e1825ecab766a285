package io.trivet.server.memory;

import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Write;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The program of a {@link MeasuredNode}. Its JVM runs one node and no client, so only the node's memory changes. It
 * responds to each line of its input with one line.
 */
final class Meter {
    static final String RESPONSE = "meter: ";
    static final String ROOT_TOKEN = "the-root-token-of-a-measured-node-0123456789";

    private static final Duration LOOK = Duration.ofMillis(5);
    private static final int LOOKS_PER_SAMPLE = 30;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final NodeInsides node;
    private final ReplicatedLog log;
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    private Meter(NodeInsides node) {
        this.node = node;
        this.log = node.log();
    }

    /** Starts a node whose limits are the defaults. Its value cache is small, as that is no request's memory. */
    static Node start(EmbeddedCluster cluster, List<String> more) throws InterruptedException {
        List<String> settings = new ArrayList<>(
                List.of("auth.root_token=" + ROOT_TOKEN, "storage.row_cache=1MiB", "storage.value_cache=1MiB"));
        settings.addAll(more);
        return cluster.start(cluster.configure("solo", List.of("solo"), settings))
                .awaitStart();
    }

    static EmbeddedCluster cluster(Path directory) {
        return new EmbeddedCluster("test", id -> directory.resolve("data"), FreePorts::one, Host.DEFAULT);
    }

    /** @param arguments a directory, and further settings */
    public static void main(String[] arguments) throws Exception {
        EmbeddedCluster cluster = cluster(Path.of(arguments[0]));
        Node node = start(cluster, List.of(arguments).subList(1, arguments.length));
        cluster.awaitSettled();
        Meter meter = new Meter(new NodeInsides(node));
        meter.node.delayLog(() -> meter.resumed);
        System.out.println(RESPONSE + node.endpoint().getAuthority());
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            System.out.println(RESPONSE + meter.respond(line.split(" ", -1)));
        }
        Runtime.getRuntime().halt(0);
    }

    private Object respond(String[] words) {
        return switch (words[0]) {
            case "pause" -> {
                resumed = new CompletableFuture<>();
                yield true;
            }
            case "resume" -> resumed.complete(null);
            case "settle" -> settle(Duration.parse(words[1])).format();
            case "sample" -> {
                replaceLastEntry();
                yield sample().format();
            }
            case "reserved" -> {
                node.removeClosedConnections();
                yield reserved();
            }
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    /**
     * Waits for a short write, and so for those before it. A node keeps its last log entry in memory, and the busier its
     * machine is, the more writes share that entry.
     */
    private void replaceLastEntry() {
        Write nothing = new Write(new Command.Delete(new byte[] {'-'}, Condition.ALWAYS));
        log.propose(nothing, Deadline.after(Duration.ofMinutes(1), SystemScheduler.INSTANCE), Runnable::run)
                .join();
    }

    /** Waits until the node has been idle for some time. Returns the sample of its work with the most unreserved heap. */
    private Sample settle(Duration idleTime) {
        Sample peak = new Sample(0, 0, 0);
        for (int busy = 0, idle = 0; idle < idleTime.dividedBy(LOOK); ) {
            if (isIdle()) {
                idle++;
            } else {
                idle = 0;
                Sample now = ++busy % LOOKS_PER_SAMPLE == 0 ? sample() : peak;
                peak = now.unreservedHeap() > peak.unreservedHeap() ? now : peak;
            }
        }
        return peak;
    }

    /** Whether the other threads do no more than their timers ask for, and none waits for a processor. */
    private boolean isIdle() {
        long self = Thread.currentThread().threadId();
        long[] others = Arrays.stream(threads.getAllThreadIds())
                .filter(id -> id != self)
                .toArray();
        long before = processorNanos(others);
        Poll.pause(LOOK);
        return processorNanos(others) - before < LOOK.toNanos() / 3
                && Arrays.stream(threads.getThreadInfo(others)).noneMatch(Meter::runsJava);
    }

    private long processorNanos(long[] ids) {
        return Arrays.stream(ids).map(threads::getThreadCpuTime).sum();
    }

    private static boolean runsJava(ThreadInfo thread) {
        return thread != null
                && thread.getThreadName().startsWith("trivet")
                && thread.getThreadState() == Thread.State.RUNNABLE
                && !thread.isInNative();
    }

    private Sample sample() {
        long reserved = reserved();
        System.gc();
        long reservedThen = Math.max(reserved, reserved());
        Poll.pause(LOOK); // for the cleaner of direct buffers
        long heap = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getCollectionUsage() != null)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        long direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        return new Sample(heap, direct - node.idleBufferBytes(), reservedThen);
    }

    private long reserved() {
        NodeMemory memory = node.memory();
        return memory.requestBytes()
                + memory.responses().used()
                + memory.sorts().used()
                + memory.lasting().used();
    }
}
