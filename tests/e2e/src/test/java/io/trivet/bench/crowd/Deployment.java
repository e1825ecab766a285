package io.trivet.bench.crowd;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The processes of a {@link Subject}. Closing it kills them. */
interface Deployment extends AutoCloseable {

    /** @param authority the certificate to trust, if the server speaks TLS */
    record Server(URI address, long pid, Optional<Path> authority, Optional<String> token) {}

    /** Starts all servers, and waits until they serve. */
    void start(Duration syncDelay);

    /** The leader comes first. */
    List<Server> servers();

    /** Kills a server with SIGKILL, starts it again, and waits until it serves. */
    void crash(Server server);

    /** Describes each server that has exited by itself. */
    List<String> exits();

    @Override
    void close();
}
