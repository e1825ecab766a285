package io.trivet.bench.load.generator;

import java.util.Locale;

/** The calls that the clients make, on keys that are drawn uniformly at random. */
public enum Mix {
    SET,
    GET,
    /** Nine gets for each set. */
    MIXED,
    /** Conditional sets, which require that the record has not changed since it was last seen. */
    CAS,
    /** Pages of a hundred records. */
    LIST,
    /** Transactions that put two records if the first has not changed since it was last seen. */
    TXN;

    private static final int SET_PERCENT = 10;

    /** Returns its name on a command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The kind of the next call; {@code dice} is drawn from 0 to 99. */
    Kind kind(int dice) {
        return switch (this) {
            case SET -> Kind.SET;
            case GET -> Kind.GET;
            case MIXED -> dice < SET_PERCENT ? Kind.SET : Kind.GET;
            case CAS -> Kind.CAS;
            case LIST -> Kind.LIST;
            case TXN -> Kind.TXN;
        };
    }
}
