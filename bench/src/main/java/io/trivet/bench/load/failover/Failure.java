package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.FailingCluster;
import io.trivet.torture.cluster.Signal;

/** A failure that is injected into a member. */
public enum Failure {
    CRASH("kill -9"),
    STOP("graceful stop"),
    HANG("SIGSTOP"),
    CUT("cut network");

    private final String text;

    Failure(String text) {
        this.text = text;
    }

    public void strike(FailingCluster cluster, int leader) {
        switch (this) {
            case CRASH -> cluster.process(leader).destroyForcibly();
            case STOP -> cluster.process(leader).destroy();
            case HANG -> Signal.STOP.send(cluster.process(leader).pid());
            case CUT -> cluster.isolate(leader);
        }
    }

    /** Undoes the failure. A member that has exited is restarted. */
    public void repair(FailingCluster cluster, int leader) {
        switch (this) {
            case CRASH, STOP -> cluster.start(leader);
            case HANG -> Signal.CONT.send(cluster.process(leader).pid());
            case CUT -> cluster.reconnect();
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
