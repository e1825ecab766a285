package io.trivet.server.http.answer;

import java.time.Duration;

/** Sends the messages of a {@link MessageSender.Source} as fast as its client reads them, without a thread of its own. */
public interface Sender {

    /** Begins to send. Must be called once. */
    void start();

    /** Says that there is a message, or that the answer has ended. Any thread may call it. */
    void wake();

    /**
     * Takes memory for the next message, until the client has taken that. Returns false when other clients have too much. Called on the
     * connection's I/O thread.
     *
     * @param bytes how long the message is, about
     */
    boolean reserve(int bytes);

    /** Ends the answer in a way that tells the client that it is not whole. Called on the connection's I/O thread. */
    void cutOff();

    /** Cuts the answer off unless it has ended after some time. Any thread may call it. */
    void cutOffAfter(Duration time);
}
