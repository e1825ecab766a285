package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.FailingCluster;
import io.trivet.torture.cluster.Signal;

/** What happens to a leader. */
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

    /** Lets the old leader take part again; starts it, unless its process has not ended. */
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
