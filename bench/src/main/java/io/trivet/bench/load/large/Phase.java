package io.trivet.bench.load.large;

/** What the clients do, in this order. */
enum Phase {
    /** Creates all objects, in random order. */
    CREATE("creations", 64),

    GET("gets", 16),

    /** Reads 500 objects from a random key on. The response also counts all that follow. */
    PAGE("first pages", 1),

    COUNT("counts", 1),

    /** Updates every second object by default, from the first key on. */
    UPDATE("updates", 16),

    /** Reads 500 of these objects as they were before, with the count of all that follow. */
    PAST_PAGE("earlier pages", 1),

    /**
     * Updates random objects. Each turn begins with a compaction up to the turn before, so the system has to reclaim
     * space.
     */
    CHURN("churn", 64);

    private final String label;
    private final int clients;

    Phase(String label, int clients) {
        this.label = label;
        this.clients = clients;
    }

    @Override
    public String toString() {
        return label;
    }

    int clients() {
        return clients;
    }
}
