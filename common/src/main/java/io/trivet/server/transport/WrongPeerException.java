package io.trivet.server.transport;

/** A message was not sent, because its address leads to a node other than the intended one. */
public final class WrongPeerException extends UnsentException {
    private final String member;

    public WrongPeerException(String message, String member) {
        super(message);
        this.member = member;
    }

    /** The id of the member that has responded instead; empty if that node is no member of this cluster. */
    public String member() {
        return member;
    }
}
