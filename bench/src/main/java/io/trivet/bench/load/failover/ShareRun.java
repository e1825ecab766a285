package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.load.driver.Contender;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.CpuShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Throttles each member's CPU while clients write and hold sessions. No member fails, so slow members cause every gap
 * and every lost session.
 */
final class ShareRun {

    /** Writes are rare enough for a twentieth of a core. */
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);

    private static final int SESSIONS = 60;

    /** How long clients have to open their sessions, before the members are throttled. */
    private static final Duration BEFORE = Duration.ofSeconds(3);

    /** The columns: terms that began, lost sessions, the longest time without an acknowledged write, and the rate of such writes. */
    static final String HEADER = "elections  lost sessions  longest gap  writes/s";

    private ShareRun() {}

    /** Throttles each member to a percentage of a core, and returns what clients noticed, as a line below {@link #HEADER}. */
    static String of(Contender<FailingCluster> contender, int percent, Duration time) {
        FailingCluster system = contender.target();
        List<CpuShare> shares = new ArrayList<>();
        try (SteadyWrites writes = new SteadyWrites(contender, WRITE_INTERVAL);
                Sessions sessions = new Sessions(contender, SESSIONS)) {
            writes.awaitLeader();
            Poll.pause(BEFORE);
            int lost = sessions.lost();
            long term = writes.term();
            long from = System.nanoTime();
            for (int member = 0; member < system.endpoints().size(); member++) {
                shares.add(CpuShare.limit(system.process(member).pid(), percent));
            }
            Poll.pause(time);
            long to = System.nanoTime();
            return String.format(
                    Locale.ROOT,
                    "%9d  %13d  %,8d ms  %8.1f",
                    writes.term() - term,
                    sessions.lost() - lost,
                    writes.longestGap(from, to).toMillis(),
                    1e9 * writes.count(from, to) / (to - from));
        } finally {
            shares.forEach(CpuShare::close);
        }
    }
}
