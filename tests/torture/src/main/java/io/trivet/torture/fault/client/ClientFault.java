package io.trivet.torture.fault.client;

import io.trivet.testing.RawHttp2;
import io.trivet.torture.fault.FaultRunner;
import java.io.IOException;
import java.util.List;

/**
 * Misbehaviour of an HTTP/2 client that must not harm other clients. Each sends so little that it never has to wait for
 * the node.
 */
enum ClientFault {
    /** Requests whose bodies never come. The last ones announce less and less, and so take whatever memory is left. */
    UNSENT_BODIES {
        @Override
        void send(RawHttp2 connection) throws IOException {
            for (int i = 0; i < REQUESTS; i++) {
                connection.request("PUT", UPLOAD, LARGEST);
            }
            for (int bytes = LARGEST; bytes > 0; bytes /= 2) {
                connection.request("PUT", UPLOAD, bytes);
            }
        }
    },
    /** Requests whose responses exceed the flow-control window, which the client never opens. */
    UNREAD_ANSWERS {
        @Override
        void send(RawHttp2 connection) throws IOException {
            for (String key : List.of(LARGE_KEY, Neighbour.KEY)) {
                for (int i = 0; i < REQUESTS; i++) {
                    connection.request("GET", KEYS + key, 0);
                }
            }
        }
    },
    /** Pings, and no request. */
    IDLENESS {
        @Override
        void send(RawHttp2 connection) throws IOException {
            for (int i = 0; i < REQUESTS; i++) {
                connection.ping();
            }
        }
    },
    /** Uploads that are aborted by closing the connection. */
    BROKEN_UPLOADS {
        @Override
        void send(RawHttp2 connection) throws IOException {
            for (int i = 0; i < REQUESTS; i++) {
                connection.send(RawHttp2.DATA, 0, connection.request("PUT", UPLOAD, LARGEST), SENT);
            }
            connection.close();
        }
    },
    /**
     * Uploads that are cancelled while a part is still in flight, and cancellations of requests that were never sent.
     */
    CANCELLED_UPLOADS {
        @Override
        void send(RawHttp2 connection) throws IOException {
            for (int i = 0; i < REQUESTS; i++) {
                int stream = connection.request("PUT", UPLOAD, LARGEST);
                connection.reset(stream);
                connection.send(RawHttp2.DATA, 0, stream, SENT);
                connection.reset(stream + NOT_YET_OPENED);
            }
        }
    };

    private static final int REQUESTS = 64;
    private static final String KEYS = "/v1/kv/";
    private static final String UPLOAD = KEYS + FaultRunner.KEYS + "upload";

    /** The longest value that a node accepts by default. */
    private static final int LARGEST = 1 << 20;

    /** This key must exist, with {@link #LARGE_VALUE}, before anything is sent. */
    static final String LARGE_KEY = FaultRunner.KEYS + "large";

    static final String LARGE_VALUE = "x".repeat(LARGEST);

    private static final String SENT = "\0".repeat(512);
    private static final int NOT_YET_OPENED = 1_000;

    /** Sends all that such a client sends, or less if the node closes the connection, as it may. */
    void sendOn(RawHttp2 connection) {
        try {
            send(connection);
        } catch (IOException e) {
            // The node may close the connection of such a client.
        }
    }

    abstract void send(RawHttp2 connection) throws IOException;
}
