package io.trivet.client.http;

import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The nodes of a cluster. One is used until it fails. Thread-safe. */
final class Nodes {
    private final List<URI> all;
    private final AtomicInteger current = new AtomicInteger();

    Nodes(List<URI> all) {
        this.all = all.stream().distinct().toList();
    }

    int size() {
        return all.size();
    }

    URI current() {
        return all.get(current.get());
    }

    URI after(URI node) {
        return all.get((all.indexOf(node) + 1) % all.size());
    }

    /** Switches to the next node, unless another call has done so already. */
    void failed(URI node) {
        current.compareAndSet(all.indexOf(node), all.indexOf(after(node)));
    }
}
