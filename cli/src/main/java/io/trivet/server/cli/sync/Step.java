package io.trivet.server.cli.sync;

/** One change of a cluster. Its {@code toString} names it for the operator. */
record Step(Change change, String member) {
    enum Change {
        ADD,
        PROMOTE,
        LEAD,
        DEMOTE,
        REMOVE,
        UPDATE
    }

    @Override
    public String toString() {
        return switch (change) {
            case ADD -> "add " + member + " as an observer";
            case PROMOTE -> "promote " + member;
            case LEAD -> "transfer leadership to " + member;
            case DEMOTE -> "demote " + member;
            case REMOVE -> "remove " + member;
            case UPDATE -> "update the http address of " + member;
        };
    }
}
