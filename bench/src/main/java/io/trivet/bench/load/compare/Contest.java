package io.trivet.bench.load.compare;

/** A workload with a number of clients: one table of the result. */
record Contest(Workload workload, int clients) {

    @Override
    public String toString() {
        return workload + ", " + clients + (clients == 1 ? " client" : " clients");
    }
}
