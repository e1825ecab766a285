package io.trivet.torture.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The links between the nodes of a cluster, one for each direction. Packets are dropped silently, by the receiver's
 * packet filter: connections stay open and neither side notices. Links to this process never lose anything. Each loss
 * is healed separately; a link works again when no loss is left on it. Safe for use by many threads.
 */
public final class Links {

    /** The burst that a router's queue would hold. */
    private static final int BURST_KILOBYTES = 64;

    private static final int HANDSHAKES = 3;
    private static final double NANOS_PER_SECOND = 1e9;

    private final Namespaces namespaces;
    private final List<NodeProcess> nodes;
    private final List<Loss> losses = new ArrayList<>();

    Links(Namespaces namespaces, List<NodeProcess> nodes) {
        this.namespaces = namespaces;
        this.nodes = nodes;
    }

    /** Drops every packet from some nodes to others, but none on the way back. */
    public Loss cut(Collection<NodeProcess> from, Collection<NodeProcess> to) {
        return lose(between(from, to), 100);
    }

    /**
     * Drops what a node sends over the connections that it opens to the others. It still receives their requests, and
     * responds to them.
     */
    public synchronized void mute(NodeProcess node) {
        String own = from(namespaces.host(nodes.indexOf(node))) + " tcp dport " + Namespaces.RAFT_PORT;
        for (int other = 0; other < nodes.size(); other++) {
            if (!nodes.get(other).equals(node)) {
                namespaces.filter(other, List.of(own));
            }
        }
    }

    /** Drops every packet from and to a node. */
    public Loss isolate(NodeProcess node) {
        return lose(around(node), 100);
    }

    /** Drops a share of the packets from and to a node, chosen at random. */
    public Loss lossy(NodeProcess node, int percent) {
        return lose(around(node), percent);
    }

    /**
     * Limits each link from and to a node to {@code kilobytes} a second. The excess is dropped, as by a congested
     * router.
     */
    public Loss slow(NodeProcess node, int kilobytes) {
        return lose(
                around(node), " limit rate over " + kilobytes + " kbytes/second burst " + BURST_KILOBYTES + " kbytes");
    }

    /**
     * Divides the nodes into two halves with one node in common. That one reaches all others; the halves do not reach
     * each other.
     */
    public Loss bridge(NodeProcess common) {
        List<NodeProcess> rest = nodes.stream().filter(node -> node != common).toList();
        List<NodeProcess> left = rest.subList(0, rest.size() / 2);
        List<NodeProcess> right = rest.subList(rest.size() / 2, rest.size());
        List<Link> links = new ArrayList<>(between(left, right));
        links.addAll(between(right, left));
        return lose(links, 100);
    }

    /**
     * Delays all packets between two sites by half of the round trip, until the cluster is closed. A loss also hits the
     * packets that are in flight. {@link DelayLine#missing} tells whether the machine permits it.
     */
    public void delay(List<NodeProcess> site, List<NodeProcess> other, Duration roundTrip) {
        site.forEach(node -> DelayLine.install(namespaces, nodes.indexOf(node), hosts(other), roundTrip.dividedBy(2)));
        other.forEach(node -> DelayLine.install(namespaces, nodes.indexOf(node), hosts(site), roundTrip.dividedBy(2)));
    }

    /** As {@link #delay}, for the nodes that a distance separates. */
    public void delayBy(Distance distance) {
        if (distance.farNode().isEmpty()) {
            delayAll(distance.roundTrip());
        } else {
            List<NodeProcess> near = new ArrayList<>(nodes);
            NodeProcess far = near.remove(distance.farNode().getAsInt());
            delay(List.of(far), near, distance.roundTrip());
        }
    }

    /** As {@link #delay}, with each node in a site of its own. */
    public void delayAll(Duration roundTrip) {
        namespaces.delayAll(roundTrip);
    }

    /** Undoes {@link #delayAll} or {@link #delayBy}. */
    public void endDelays() {
        nodes.forEach(node -> DelayLine.remove(namespaces, nodes.indexOf(node)));
    }

    /** Measures the shortest of some TCP handshakes with a node that runs, without TLS. */
    public Duration roundTrip(NodeProcess from, NodeProcess to) {
        String curl = "curl -sS --noproxy '*' -o /dev/null -w '%{time_connect}' " + to.http() + "/readyz";
        double seconds = Stream.generate(() -> namespaces.inside(nodes.indexOf(from), "sh", "-c", "LC_ALL=C " + curl))
                .limit(HANDSHAKES)
                .mapToDouble(Double::parseDouble)
                .min()
                .orElseThrow();
        return Duration.ofNanos(Math.round(seconds * NANOS_PER_SECOND));
    }

    /** Heals every loss. */
    public synchronized void healAll() {
        losses.clear();
        nodes.forEach(this::apply);
    }

    /** The nftables expression that matches the packets of a sender. */
    static String from(String host) {
        return "ip saddr " + host;
    }

    /** The expression that matches a share of the packets, chosen at random. */
    static String share(int percent) {
        return percent == 100 ? "" : " numgen random mod 100 < " + percent;
    }

    private Loss lose(List<Link> links, int percent) {
        return lose(links, share(percent));
    }

    private synchronized Loss lose(List<Link> links, String which) {
        Loss loss = new Loss(links, which);
        losses.add(loss);
        loss.receivers().forEach(this::apply);
        return loss;
    }

    private void apply(NodeProcess receiver) {
        List<String> drops = new ArrayList<>();
        for (Loss loss : losses) {
            for (Link link : loss.links) {
                if (link.to() == receiver) {
                    drops.add(from(namespaces.host(nodes.indexOf(link.from()))) + loss.which);
                }
            }
        }
        namespaces.filter(nodes.indexOf(receiver), drops);
    }

    private List<String> hosts(List<NodeProcess> some) {
        return some.stream().map(node -> namespaces.host(nodes.indexOf(node))).toList();
    }

    private List<Link> around(NodeProcess node) {
        List<NodeProcess> others = nodes.stream().filter(other -> other != node).toList();
        List<Link> links = new ArrayList<>(between(List.of(node), others));
        links.addAll(between(others, List.of(node)));
        return links;
    }

    private static List<Link> between(Collection<NodeProcess> from, Collection<NodeProcess> to) {
        return from.stream()
                .flatMap(sender -> to.stream().map(receiver -> new Link(sender, receiver)))
                .toList();
    }

    private record Link(NodeProcess from, NodeProcess to) {}

    /** A loss on some links, until it is healed. Healing it twice does nothing. */
    public final class Loss {

        private final List<Link> links;
        private final String which;

        /** @param which nftables expressions that match the packets to drop; empty for all */
        private Loss(List<Link> links, String which) {
            this.links = links;
            this.which = which;
        }

        private Set<NodeProcess> receivers() {
            Set<NodeProcess> receivers = new LinkedHashSet<>();
            links.forEach(link -> receivers.add(link.to()));
            return receivers;
        }

        public void heal() {
            synchronized (Links.this) {
                if (losses.remove(this)) {
                    receivers().forEach(Links.this::apply);
                }
            }
        }
    }
}
