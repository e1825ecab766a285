package io.trivet.torture.fault;

/** What a fault can ask of the load. Each method throws {@link IllegalStateException} if it takes too long. */
public interface Clients {

    /** The clients of a cluster without load. */
    Clients NONE = new Clients() {
        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void compact(long revision) {
            throw new Injection.Skipped("there is no load whose past could be compacted");
        }
    };

    /** Stops all writes, and waits until the clients' records, leases and locks have expired. Reads and watches continue. */
    void pause();

    /** Resumes the writes, also after a pause that has failed. */
    void resume();

    /** Waits until all watches have a revision that changed one of {@link FaultRunner#KEYS}, and compacts up to it with etcd's API. */
    void compact(long revision);
}
