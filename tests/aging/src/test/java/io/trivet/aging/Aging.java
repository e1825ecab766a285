package io.trivet.aging;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one profile in this JVM, and exits with 1 if a figure has grown or a check has failed. */
final class Aging {
    /** Begins the log line of a figure that has grown. */
    static final String GROWN = "has grown: ";

    private static final Logger LOG = LoggerFactory.getLogger(Aging.class);

    /** Noise is gone in a later census, and a leak is not. */
    private static final int LAST_CENSUSES = 4;

    private Aging() {}

    /** @param arguments the profile, the days, the directory, and whether to plant leaks */
    public static void main(String[] arguments) {
        boolean isFlat = false;
        try {
            Path directory = Path.of(arguments[2]);
            Calendar calendar = new Calendar(directory, Integer.parseInt(arguments[1]));
            Profile profile =
                    arguments[0].equals("busy") ? new Busy(directory, calendar) : new Quiet(directory, calendar);
            isFlat = run(
                    profile, calendar, Boolean.parseBoolean(arguments[3]) ? new Leaks(profile.cluster()) : () -> {});
        } catch (Throwable e) {
            LOG.error("the run has failed", e);
        }
        Runtime.getRuntime().halt(isFlat ? 0 : 1);
    }

    private static boolean run(Profile profile, Calendar calendar, Runnable leaks) throws Exception {
        Duration idle = Duration.ofSeconds(Math.max(5, 60L * calendar.days() / Calendar.YEAR));
        liveUntil(calendar.days() / 2, profile, calendar, leaks);
        Figures middle = Census.take(profile, idle);
        liveUntil(calendar.days(), profile, calendar, leaks);
        Figures end = Census.take(profile, idle);
        for (int i = 1; i < LAST_CENSUSES && !end.grownSince(middle).isEmpty(); i++) {
            LOG.info("repeats the census for {}", end.grownSince(middle));
            end = end.lowest(Census.take(profile, idle));
        }
        end.summarySince(middle).forEach(LOG::info);
        List<String> grown = end.grownSince(middle);
        grown.forEach(figure -> LOG.warn("{}{}", GROWN, figure));
        profile.finish();
        return grown.isEmpty();
    }

    private static void liveUntil(int day, Profile profile, Calendar calendar, Runnable leaks) throws Exception {
        while (calendar.today() < day) {
            LOG.info("day {}", calendar.today() + 1);
            profile.liveOneDay();
            leaks.run();
            calendar.skipNight(profile.cluster().nodes());
        }
    }
}
