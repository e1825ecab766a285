package io.trivet.server.transport;

/** An address leads to a node of a release with which this one does not work. */
public final class OldPeerException extends UnsentException {
    /** @param oldest the oldest release that works */
    public OldPeerException(String oldest) {
        super("the node there runs a release before " + oldest);
    }
}
