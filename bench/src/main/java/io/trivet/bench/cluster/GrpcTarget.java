package io.trivet.bench.cluster;

import io.trivet.bench.load.etcd.GrpcChannels;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A system that has etcd's API over gRPC among its interfaces. */
public abstract class GrpcTarget implements Target {

    /** The name of the gRPC interface in reports. */
    public static final String GRPC = "gRPC";

    /** The timeout of a save or a restore. */
    static final Duration BACKUP_TIMEOUT = Duration.ofHours(3);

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

    public final GrpcChannels channels() {
        return channels;
    }

    @Override
    public final void disconnect() {
        channels.disconnect();
    }

    /** Delays the packets between the members, each of which must have a network namespace. Clients get no delay. */
    public void delay(Duration roundTrip) {
        throw new UnsupportedOperationException("the members were not started here");
    }

    /** Saves a backup through the first member, with the system's own tool, and returns how long that took. */
    public abstract Duration save(Path file);

    /** Restores a backup into a new cluster of one member below {@code parent}, and then starts it. */
    public abstract Restored restore(Path file, Path parent);

    /** @param took the time of the restore, without the start */
    public record Restored(GrpcTarget cluster, Duration took) {}
}
