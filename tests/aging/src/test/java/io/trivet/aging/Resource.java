package io.trivet.aging;

/** A kind of figure, and by how much it may grow. What grows with age doubles between the middle and the end. */
enum Resource {
    /** Small blob files are merged 32 at a time, and small tables 8 at a time in each family. */
    FILES("files", 1, 64, 1),
    /** Deleted rows stay for up to four flushes. */
    DISK("KiB on disk", 1.1, 2_048, 2_048),
    /** Objects of Trivet and its libraries. One for each replaced member on each node makes 50 in half a year. */
    OBJECTS("objects", 1.05, 32, 0),
    /** Strings, arrays and the nodes of collections, of which the JVM has many itself. */
    JDK_OBJECTS("objects of the JDK", 1.05, 1_000, 0),
    HEAP("KiB of heap", 1.15, 4_096, 0),
    NATIVE_MEMORY("KiB of native memory", 1, 16_384, 0),
    THREADS("threads", 1, 8, 0),
    DESCRIPTORS("descriptors", 1, 8, 0),
    SERIES("metric series", 1, 0, 0),
    QUOTA("quota", 1, 0, 0),
    /** A connection takes 4 KiB, and the clients' pools vary. */
    LASTING_MEMORY("KiB of quota", 1, 32, 0),
    CPU("ms of CPU time", 1.5, 10, 10);

    final String label;
    private final double factor;
    private final long noise;
    private final long perMibOfData;

    Resource(String label, double factor, long noise, long perMibOfData) {
        this.label = label;
        this.factor = factor;
        this.noise = noise;
        this.perMibOfData = perMibOfData;
    }

    long limit(long before, long addedBytes) {
        return Math.round(factor * (double) before) + noise + ((perMibOfData * addedBytes) >> 20);
    }
}
