package io.trivet.bench.cluster;

import io.trivet.bench.load.etcd.GrpcChannels;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Three members whose processes and links can fail. Members are numbered from 0. Closing it kills them. */
public interface FailingCluster extends Target {

    /** Returns the members' addresses, at which they serve etcd's API. */
    List<URI> endpoints();

    GrpcChannels channels();

    ProcessHandle process(int member);

    /** Starts a member again, once its process has exited; does not wait until it serves. */
    void start(int member);

    /** See {@link GrpcTarget#delay}. */
    void delay(Duration roundTrip);

    /** Drops all packets between a member and the others. Clients reach all of them. */
    void isolate(int member);

    /** Undoes {@link #isolate}. */
    void reconnect();
}
