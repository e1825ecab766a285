/** The Java client of Trivet. Begin with {@link io.trivet.client.TrivetClient}. */
module io.trivet.client {
    requires com.fasterxml.jackson.databind;
    requires java.net.http;
    requires static org.jspecify;

    exports io.trivet.client;
    exports io.trivet.client.admin;
}
