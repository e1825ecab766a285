package io.trivet.bench.load.driver;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.generator.Work;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The clients of a system, and what they send.
 *
 * @param linearizable whether reads must show the last acknowledged write
 * @param work creates the calls of a run from a seed
 */
public record Load(
        Connector connector,
        int clients,
        Ledger ledger,
        boolean linearizable,
        LongFunction<Work> work,
        Schedule schedule) {

    Generator generator(EventLoop loop) {
        return new Generator(loop, connector, clients, ledger, linearizable);
    }

    LoadResult run(Generator generator, Duration length, Consumer<Second> progress) {
        return generator.run(work.apply(ThreadLocalRandom.current().nextLong()), schedule, length, progress);
    }
}
