package io.trivet.bench.load.driver;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.bench.cluster.Target;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Starts the contenders of a measurement, gives them turns, and stops them. One thread runs the clients of all, so that none has a
 * better place on the machine.
 *
 * <p>While one contender runs, the others are frozen with SIGSTOP. On a small machine idle servers can take a tenth of the CPU time, which
 * would slow down the system that is being measured. Restarting them for each turn is no alternative, since a JVM would have to compile its
 * code again. Used by one thread, except that contenders that are never frozen may start concurrently.
 */
public final class Driver implements AutoCloseable {

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("load", true), EpollIoHandler.newFactory());
    private final List<Contender<?>> running = new CopyOnWriteArrayList<>();
    private final List<Contender<?>> all = new CopyOnWriteArrayList<>();
    private boolean freezes = true;

    /** Lets all contenders run side by side. Call it before the first start. */
    public void neverFreeze() {
        freezes = false;
    }

    /** Freezes the other contenders, starts a system, and waits until it serves. */
    public <T extends Target> Contender<T> start(String name, Supplier<T> system) {
        freezeAll();
        Contender<T> contender = new Contender<>(name, system.get(), group.next());
        running.add(contender);
        all.add(contender);
        contender.target().awaitReady();
        return contender;
    }

    /** Freezes the other contenders, and waits until this one serves. */
    public void switchTo(Contender<?> next) {
        running.stream().filter(other -> freezes && !other.equals(next)).forEach(Contender::freeze);
        next.resume();
    }

    /** Freezes every contender, to measure something else. */
    public void freezeAll() {
        if (freezes) {
            running.forEach(Contender::freeze);
        }
    }

    /** Gives each contender one turn, and returns the results by name. */
    public <T extends Target, R> Map<String, R> round(List<Contender<T>> contenders, Function<Contender<T>, R> turn) {
        Map<String, R> results = new LinkedHashMap<>();
        for (Contender<T> contender : contenders) {
            switchTo(contender);
            results.put(contender.name(), turn.apply(contender));
        }
        return results;
    }

    /** Runs several rounds of the same turn. */
    public <T extends Target, R> Rounds<R> rounds(
            int count, List<Contender<T>> contenders, Function<Contender<T>, R> turn) {
        Rounds<R> rounds = new Rounds<>();
        IntStream.range(0, count).forEach(number -> rounds.add(round(contenders, turn)));
        return rounds;
    }

    /** Describes the wrong responses so far, also those of stopped contenders. */
    public List<String> violations() {
        return all.stream().flatMap(Contender::violations).toList();
    }

    /** Kills the processes of all contenders. Others may start afterwards. */
    public void stopAll() {
        running.forEach(Contender::stop);
        running.clear();
    }

    @Override
    public void close() {
        stopAll();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
