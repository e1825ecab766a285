package io.trivet.torture.multikey;

import io.trivet.torture.client.KvClient;

/** A node and a client of it. */
public record Node(String name, KvClient client) {

    @Override
    public String toString() {
        return name;
    }
}
