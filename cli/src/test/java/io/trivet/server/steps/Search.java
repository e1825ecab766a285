package io.trivet.server.steps;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.steps.Cluster.Image;
import io.trivet.statemachine.disk.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * The program that {@link EveryStepTest} runs. For each scenario in its arguments:
 *
 * <ol>
 *   <li>One run without a fault lists the kinds of steps, and saves an image before each change of a file.
 *   <li>A cut resumes from one of these images.
 *   <li>An error is a new run in which the first step of a kind fails. Then the node is killed, and resumes. In service, that
 *       follows only a write.
 * </ol>
 */
final class Search {
    /** Begins the lines of the report. All others are the nodes' log. */
    static final String REPORT = "steps: ";

    /** Begins the lines before and after the log of a trial. */
    static final String TRIAL = "--- ";

    private static final String CHOICE = System.getProperty("trivet.steps", "");
    private static final int SAMPLE = Integer.getInteger("trivet.rounds", 2);
    private static final long SEED = Long.getLong("trivet.seed", 0);

    /** A longer row of changes of one kind, such as the zeros of a new log file, is cut only at powers of two. */
    private static final int SHORT_ROW = 16;

    /** With their numbers on Linux. */
    private enum Errno {
        EIO(5),
        ENOMEM(12),
        ENOSPC(28),
        EBADMSG(74);

        final int number;

        Errno(int number) {
            this.number = number;
        }
    }

    /** Returns whether its fault has struck. */
    @FunctionalInterface
    private interface Trial {
        boolean run() throws Exception;
    }

    private final String name;
    private final Scenario scenario;
    private final Cluster cluster;
    private final Path images;
    private final Map<String, Integer> kinds = new LinkedHashMap<>();
    private final Set<Map<Path, Long>> seen = new HashSet<>();
    private final Map<String, Trial> cuts = new LinkedHashMap<>();
    private String lastChange = "";
    private int inRow;
    private boolean hasFailed;

    private Search(String name, Cluster cluster, Path images) {
        this.name = name;
        this.scenario = Scenarios.named(name);
        this.cluster = cluster;
        this.images = images;
    }

    public static void main(String[] scenarios) {
        FileSteps.load();
        boolean hasFailed = false;
        try {
            Path homes = Path.of(System.getenv("TRIVET_FILESTEPS"));
            Cluster cluster = new Cluster(homes);
            for (String name : scenarios) {
                if (CHOICE.matches("[a-z-]+: .*") && !CHOICE.startsWith(name + ":")) { // a replay of another scenario
                    continue;
                }
                Search search = new Search(name, cluster, homes.resolveSibling("images"));
                search.run();
                hasFailed |= search.hasFailed;
            }
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            report("FAILED, and cannot go on: " + e);
            hasFailed = true;
        }
        FileSteps.exit(hasFailed ? 1 : 0);
    }

    private static void report(String line) {
        System.out.println(REPORT + line);
    }

    private void run() throws Exception {
        Image old = prepare();
        cluster.load(old, this::record);
        scenario.act(cluster);
        cluster.unwatch();
        FileSteps.unseen(() -> scenario.isCut() && addCut("at the end"));
        cluster.stop();

        Map<String, Trial> errors = new LinkedHashMap<>();
        for (String kind : kinds.keySet()) {
            for (Errno errno : Errno.values()) {
                errors.put(name + ": " + errno + " at " + kind, () -> fail(old, kind, errno));
            }
        }
        int steps = kinds.values().stream().mapToInt(Integer::intValue).sum();
        report(name + " has " + steps + " steps of " + kinds.size() + " kinds");
        kinds.forEach((kind, count) -> System.out.println(count + " times: " + kind));
        int tried = tryOut("cuts", cuts) + tryOut("errors", errors);
        if (tried == 0 && CHOICE.startsWith(name + ":")) {
            report("FAILED: this run has no such step; some depend on timing");
            hasFailed = true;
        }
    }

    private Image prepare() throws Exception {
        Disk.deleteTree(images);
        Path empty = Files.createDirectories(images.resolve("empty"));
        cluster.load(new Image(Map.of(cluster.a, empty, cluster.b, empty, cluster.c, empty), Map.of()), step -> 0);
        scenario.prepare(cluster);
        cluster.stop();
        return cluster.save(images.resolve("old"));
    }

    private int record(Step step) throws Exception {
        int count = kinds.merge(step.name(), 1, Integer::sum);
        if (scenario.isCut() && Step.changes(step.operation())) {
            inRow = step.name().equals(lastChange) ? inRow + 1 : 1;
            lastChange = step.name();
            if (inRow <= SHORT_ROW || Integer.bitCount(inRow) == 1) {
                addCut("before #" + count + " " + step.name());
            }
        }
        return 0;
    }

    /** The image has all members, or the others would seem to have forgotten what they told the node. */
    private boolean addCut(String when) throws Exception {
        boolean isNew = seen.add(Trees.checksums(cluster.a.home()));
        if (isNew) {
            Image image = cluster.save(images.resolve("cut" + cuts.size()));
            cuts.put(name + ": cut " + when, () -> {
                cluster.load(image, step -> 0);
                scenario.resume(cluster);
                return true;
            });
        }
        return isNew;
    }

    private boolean fail(Image old, String kind, Errno errno) throws Exception {
        AtomicBoolean hasStruck = new AtomicBoolean();
        cluster.load(old, step -> {
            if (!step.name().equals(kind) || hasStruck.getAndSet(true)) {
                return 0;
            }
            new Exception(errno + " at " + step.file()).printStackTrace();
            cluster.mayHaveLostPromises = (errno == Errno.EIO || errno == Errno.EBADMSG)
                    && kind.matches("(open|read|stat) data/raft/(log|meta)/.*");
            return errno.number;
        });
        scenario.act(cluster);
        cluster.unwatch();
        if (hasStruck.get() && (scenario.isCut() || Step.writes(kind.substring(0, kind.indexOf(' '))))) {
            cluster.a.kill();
            cluster.a.exits.clear();
            scenario.resume(cluster);
        }
        return hasStruck.get();
    }

    /** Returns how many it has tried. */
    private int tryOut(String what, Map<String, Trial> trials) throws Exception {
        List<String> chosen = choose(trials.keySet());
        int missed = 0;
        for (String trial : chosen) {
            System.out.println(TRIAL + trial);
            long begun = System.nanoTime();
            String outcome = "passed";
            try {
                if (!trials.get(trial).run()) {
                    outcome = "did not strike";
                    missed++;
                }
                assertEquals(List.of(), cluster.b.exits, "b has exited");
            } catch (Exception | AssertionError e) {
                e.printStackTrace();
                outcome = "failed";
                hasFailed = true;
                report("FAILED " + trial + "\n" + REPORT + "  " + e.getMessage() + "; the node's exits: "
                        + cluster.a.exits + "\n" + REPORT + "  replay: -Dtrivet.steps='" + trial + "'");
            }
            cluster.stop();
            System.out.println(TRIAL + outcome + " in " + (System.nanoTime() - begun) / 1_000_000 + " ms: " + trial);
        }
        report(name + ": tried " + chosen.size() + " of " + trials.size() + " " + what + "; " + missed
                + " did not strike");
        if (missed > 0 && missed == chosen.size()) { // some steps depend on timing
            report("FAILED: no fault has struck");
            hasFailed = true;
        }
        return chosen.size();
    }

    /** In random order, but each place in the code comes once before any comes again. */
    private static List<String> choose(Set<String> trials) {
        List<String> chosen = new ArrayList<>(trials);
        Collections.shuffle(chosen, new Random(SEED));
        if (!CHOICE.equals("all")) {
            chosen.removeIf(Pattern.compile(CHOICE).asPredicate().negate());
        }
        Map<String, Integer> ofPlace = new HashMap<>();
        Map<String, Integer> turns = new HashMap<>();
        chosen.forEach(trial -> turns.put(trial, ofPlace.merge(trial.replaceFirst(".* in ", ""), 1, Integer::sum)));
        chosen.sort(Comparator.comparing(turns::get));
        boolean isSample = CHOICE.isEmpty() || System.getProperty("trivet.rounds") != null;
        return isSample ? chosen.subList(0, Math.min(SAMPLE, chosen.size())) : chosen;
    }
}
