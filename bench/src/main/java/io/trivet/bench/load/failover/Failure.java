package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.FailingCluster;
import io.trivet.torture.cluster.Signal;

/** What happens to a leader. */
public enum Failure {
    CRASH("kill -9") {
        @Override
        public void strike(FailingCluster cluster, int leader) {
            cluster.process(leader).destroyForcibly();
        }
    },
    STOP("graceful stop") {
        @Override
        public void strike(FailingCluster cluster, int leader) {
            cluster.process(leader).destroy();
        }
    },
    HANG("SIGSTOP") {
        @Override
        public void strike(FailingCluster cluster, int leader) {
            Signal.STOP.send(cluster.process(leader).pid());
        }

        @Override
        public void repair(FailingCluster cluster, int leader) {
            Signal.CONT.send(cluster.process(leader).pid());
        }
    },
    CUT("cut network") {
        @Override
        public void strike(FailingCluster cluster, int leader) {
            cluster.isolate(leader);
        }

        @Override
        public void repair(FailingCluster cluster, int leader) {
            cluster.reconnect();
        }
    };

    private final String text;

    Failure(String text) {
        this.text = text;
    }

    public abstract void strike(FailingCluster cluster, int leader);

    /** Lets the old leader take part again; starts it, unless its process has not ended. */
    public void repair(FailingCluster cluster, int leader) {
        cluster.start(leader);
    }

    @Override
    public String toString() {
        return text;
    }
}

