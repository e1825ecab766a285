package io.trivet.junit;

/** A link of a {@link TrivetExtension}, which records the test that breaks it. */
record TrackedLink(TrivetLink link, Faults faults) implements TrivetLink {
    @Override
    public void cut() {
        faults.claim(link);
        link.cut();
    }

    @Override
    public void dropResponses() {
        faults.claim(link);
        link.dropResponses();
    }

    @Override
    public String[] endpoints() {
        return link.endpoints();
    }

    @Override
    public void heal() {
        link.heal();
    }

    @Override
    public void close() {
        faults.remove(link);
        link.close();
    }

    @Override
    public String toString() {
        return link.toString();
    }
}
