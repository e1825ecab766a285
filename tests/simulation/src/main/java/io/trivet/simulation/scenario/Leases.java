package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;

import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Lifetime.OfLease;
import io.trivet.statemachine.command.Lifetime.Ttl;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.expiry.ExpiryCheck;
import io.trivet.torture.expiry.Lifetime;
import io.trivet.torture.multikey.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** Records with a ttl, and leases with records: they expire on time, and not before. */
public final class Leases implements Scenario {
    /** The prefix of the keys that expire. */
    static final String PREFIX = "expiring/";

    private static final int MIN_TTL_MILLIS = 300;
    private static final int MAX_TTL_MILLIS = 4_000;
    private static final int MAX_RENEWALS = 4;

    private static final Duration LAST = Duration.ofSeconds(2);

    private final List<Lifetime> lifetimes = new ArrayList<>();
    private List<String> late = List.of();

    @Override
    public void step(Run run, Random random) {
        Duration ttl = Duration.ofMillis(MIN_TTL_MILLIS + random.nextInt(MAX_TTL_MILLIS - MIN_TTL_MILLIS));
        Lifetime one = new Lifetime(ttl, random.nextInt(MAX_RENEWALS));
        int node = random.nextInt(run.cluster().size());
        if (random.nextBoolean()) {
            put(run, node, one, run.name(PREFIX), new Ttl(ttl.toMillis()), random.nextInt(MAX_RENEWALS));
        } else {
            grant(run, node, one, random.nextInt(MAX_RENEWALS));
        }
    }

    private void put(
            Run run,
            int node,
            Lifetime one,
            String key,
            io.trivet.statemachine.command.Lifetime lifetime,
            int renewals) {
        boolean isFirst = one.keys.isEmpty();
        Condition condition = isFirst ? Condition.ALWAYS : new Condition.Exists();
        Command put = new Command.Put(bytes(key), bytes(key), "", condition, lifetime);
        long sent = run.now();
        run.once("put of " + key + " with " + lifetime, node, put, null).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Written written) {
                run.recordResponse(node, new Call.Put(key, key), written.revision(), sent);
                if (isFirst) {
                    one.keys.add(key);
                    lifetimes.add(one);
                }
                if (lifetime instanceof Ttl) {
                    one.renewed(sent, run.now());
                    again(run, one, renewals, () -> put(run, node, one, key, lifetime, renewals - 1));
                }
            } else {
                refused(run, one, outcome);
            }
        });
    }

    private void grant(Run run, int node, Lifetime one, int renewals) {
        long millis = one.ttl().toMillis();
        long sent = run.now();
        run.once("lease for " + millis + " ms", node, new Command.GrantLease(0, millis, millis + "ms"), null)
                .thenAccept(outcome -> {
                    long lease = ((Outcome.Leased) outcome).lease();
                    one.lease = String.valueOf(lease);
                    one.renewed(sent, run.now());
                    put(run, node, one, run.name(PREFIX), new OfLease(lease), 0);
                    again(run, one, renewals, () -> renew(run, node, one, lease, renewals - 1));
                });
    }

    private void renew(Run run, int node, Lifetime one, long lease, int renewals) {
        long sent = run.now();
        run.once("renewal of lease " + lease, node, new Command.RenewLease(lease), null)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Leased) {
                        one.renewed(sent, run.now());
                        again(run, one, renewals, () -> renew(run, node, one, lease, renewals - 1));
                    } else {
                        refused(run, one, outcome);
                    }
                });
    }

    private static void again(Run run, Lifetime one, int renewals, Runnable renewal) {
        if (renewals > 0) {
            run.loop().after(one.ttl().toNanos() / 3, renewal);
        }
    }

    private static void refused(Run run, Lifetime one, Outcome outcome) {
        if (run.now() < one.earliestExpiry()) {
            run.complain("gone too early: " + one + ", " + outcome);
        }
    }

    /** Checks that a new leader renews all leases: their clients may have had no leader to renew them with. */
    @Override
    public void recovered(Run run) {
        late = expiryCheck(run); // checked first, because the leader change below would excuse a late expiry
        run.once("lease for 2 s", 0, new Command.GrantLease(0, LAST.toMillis(), "2s"), null)
                .thenAccept(outcome -> {
                    long lease = ((Outcome.Leased) outcome).lease();
                    run.loop().after(LAST.toNanos() * 3 / 4, () -> succeed(run, lease));
                });
    }

    private static void succeed(Run run, long lease) {
        int before = Objects.requireNonNull(run.cluster().leader());
        int next = (before + 1) % run.cluster().size();
        run.cluster().campaign(next);
        run.loop().after(LAST.toNanos() * 3 / 4, () -> requireRenewed(run, next, lease));
    }

    private static void requireRenewed(Run run, int node, long lease) {
        run.call("lease " + lease, node, at -> at.leases().lease(lease, Duration.ofSeconds(1), at.client()))
                .thenAccept(found -> {
                    Integer leader = run.cluster().leader();
                    if (found == null && leader != null && leader == node) {
                        run.complain("a lease of 2 s ended 1.5 s after a leader began");
                    }
                });
    }

    @Override
    public List<String> check(Run run) {
        return late.isEmpty() ? expiryCheck(run) : late;
    }

    private List<String> expiryCheck(Run run) {
        return ExpiryCheck.check(lifetimes, run.events(), run.cluster().successions(), List.of(), run.now());
    }
}
