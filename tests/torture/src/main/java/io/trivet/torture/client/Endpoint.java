package io.trivet.torture.client;

/** A node as its clients see it, in a process of its own or not. */
public interface Endpoint {
    String id();

    /** Usable whether or not the node runs. */
    KvClient client();
}
