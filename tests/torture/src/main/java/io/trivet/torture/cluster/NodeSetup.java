package io.trivet.torture.cluster;

import io.trivet.torture.client.KvClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The properties of a node that stay the same in all its runs.
 *
 * @param prefix the arguments before the launcher in its command line
 * @param environment variables in addition to those of this process
 * @param log receives standard output and standard error
 * @param raft the address for other members, {@code host:port}
 * @param http the address for clients
 * @param authority the certificate of the CA, if the node speaks TLS
 * @param token the file with a token that allows everything, if the node requires one
 */
record NodeSetup(
        String id,
        List<String> prefix,
        Map<String, String> environment,
        Path config,
        Path dataDir,
        Path log,
        String raft,
        URI http,
        Optional<Path> authority,
        Optional<Path> token,
        KvClient client,
        Optional<Disk> disk,
        Optional<Clock> clock,
        Optional<Switch> hangingDisk,
        Optional<Switch> handover) {}
