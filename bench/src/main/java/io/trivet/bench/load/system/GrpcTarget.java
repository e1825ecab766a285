package io.trivet.bench.load.system;

import io.trivet.bench.load.etcd.GrpcChannels;
import java.net.URI;
import java.util.List;

/** A system that has etcd's API over gRPC among its interfaces. */
public abstract class GrpcTarget implements Target {

    /** The name of that interface. */
    public static final String GRPC = "gRPC";

    private final List<URI> endpoints;
    private final GrpcChannels channels;

    GrpcTarget(List<URI> endpoints) {
        this.endpoints = endpoints;
        this.channels = new GrpcChannels(endpoints);
    }

    /** The members' addresses for clients. */
    public final List<URI> endpoints() {
        return endpoints;
    }

    /** The address for the client with this number: clients are spread over all members. */
    public final URI member(int client) {
        return endpoints.get(client % endpoints.size());
    }

    /** The connections to its members. */
    public final GrpcChannels channels() {
        return channels;
    }
}
