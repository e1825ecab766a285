package io.trivet.torture.client;

/** A node as its clients see it, in a process of its own or not. */
public interface Endpoint {
    String id();

    /** A client of the node, which is usable whether or not the node runs. */
    KvClient client();
}
