package io.trivet.torture.quota;

import io.trivet.torture.client.WriteResult;
import io.trivet.torture.quota.Observation.Change;
import io.trivet.torture.quota.Observation.Item;
import io.trivet.torture.quota.Observation.Listing;
import io.trivet.torture.quota.Observation.Pages;
import io.trivet.torture.quota.Observation.Report;
import io.trivet.torture.quota.Observation.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks lists against the quotas, and histories against the writes and each other. Single use, one thread. */
final class QuotaCheck {
    private final List<Observation> observations;
    private final NavigableMap<Long, Change> acknowledged = new TreeMap<>();

    /** The writes of unknown outcome that no history has shown yet. Each explains one revision. */
    private final List<Change> unknown = new ArrayList<>();

    /** The keys and values of all writes that may have been applied. */
    private final Set<Map.Entry<String, String>> possible = new HashSet<>();

    private final Map<Long, Listing> listings = new HashMap<>();
    private final Map<Long, Item> shown = new HashMap<>();
    private final Set<String> violations = new LinkedHashSet<>();

    QuotaCheck(List<Observation> observations) {
        this.observations = observations;
        all(Write.class).forEach(this::add);
        all(Listing.class).forEach(listing -> listings.put(listing.revision(), listing));
    }

    private <T extends Observation> Stream<T> all(Class<T> kind) {
        return observations.stream().filter(kind::isInstance).map(kind::cast);
    }

    private void add(Write write) {
        Change change = write.change();
        if (write.result() != WriteResult.NOT_APPLIED) {
            possible.add(Map.entry(change.key(), change.value()));
        }
        if (write.result() == WriteResult.UNKNOWN) {
            unknown.add(change);
        } else if (write.revision() > 0) {
            acknowledged.put(write.revision(), change);
        }
    }

    /** How much it has to check, by what is counted. */
    Map<String, Long> counts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(
                "refusals by a quota",
                all(Write.class).filter(Write::isOverQuota).count());
        counts.put(
                "comparisons of a quota's usage",
                all(Report.class)
                        .filter(report -> listings.containsKey(report.revision()))
                        .count());
        counts.put(
                "changes in histories",
                all(Pages.class).mapToLong(pages -> pages.items().size()).sum());
        counts.put(
                "lists at a time",
                all(Listing.class).filter(listing -> listing.minRevision() > 0).count());
        return counts;
    }

    List<String> violations() {
        for (Observation observation : observations) {
            switch (observation) {
                case Write write -> check(write);
                case Listing listing -> check(listing);
                case Report report -> check(report);
                case Pages pages -> check(pages);
            }
        }
        return List.copyOf(violations);
    }

    private void check(Write write) {
        if (write.isOverQuota() && write.change().isDeletion()) {
            violations.add("a quota has refused " + write.change());
        }
    }

    private void check(Listing listing) {
        String list = "the list of revision " + listing.revision();
        usage(listing).stream().filter(Quota::isExceeded).forEach(quota -> violations.add(list + " exceeds " + quota));
        listing.records().forEach((key, value) -> {
            if (!possible.contains(Map.entry(key, value))) {
                violations.add(list + " has " + value.strip() + " at " + key + ", which was refused or never sent");
            }
        });
        if (listing.revision() < listing.minRevision()) {
            violations.add(list + " was read at the time of the later revision " + listing.minRevision());
        }
    }

    private static List<Quota> usage(Listing listing) {
        return Quota.ALL.stream().map(quota -> quota.usedBy(listing.records())).toList();
    }

    private void check(Report report) {
        Listing listing = listings.get(report.revision());
        if (listing != null && !usage(listing).equals(report.quotas())) {
            violations.add("the list of revision " + report.revision() + " gives " + usage(listing)
                    + ", but a node has reported " + report.quotas());
        }
    }

    private void check(Pages pages) {
        Set<Long> revisions = new HashSet<>();
        long before = pages.newest() + 1;
        for (Item item : pages.items()) {
            if (item.revision() >= before) {
                violations.add("a history has revision " + item.revision() + " twice or out of order");
            }
            if (!item.change().key().startsWith(pages.prefix())) {
                violations.add("the history of " + pages.prefix() + " has a change of another key: " + item);
            }
            before = item.revision();
            revisions.add(before);
            check(item);
        }
        // A compaction between two pages may pass the newest revision.
        acknowledged
                .subMap(pages.oldest(), Math.max(pages.oldest(), pages.newest() + 1))
                .forEach((revision, change) -> {
                    if (change.key().startsWith(pages.prefix()) && !revisions.contains(revision)) {
                        violations.add(
                                "the history of " + pages.prefix() + " lacks revision " + revision + ", " + change);
                    }
                });
    }

    private void check(Item item) {
        Item first = shown.putIfAbsent(item.revision(), item);
        Change written = acknowledged.get(item.revision());
        if (first != null) {
            if (!first.equals(item)) {
                violations.add("two histories differ: " + first + " and " + item);
            }
        } else if (item.time().isEmpty()) {
            violations.add("a change has no time: " + item);
        } else if (written == null && !unknown.remove(item.change())) {
            violations.add("no write explains " + item);
        } else if (written != null && !written.equals(item.change())) {
            violations.add("a history has " + item + " instead of " + written);
        }
    }
}
