package io.trivet.server.config;

import io.trivet.server.config.NodeConfig.Address;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a client on a node's own machine reaches the node and the other members.
 *
 * @param urls the node's own come first
 * @param certificate the node's certificate for clients; null without TLS
 * @param authorities the CA files that the configuration names, one of which may have issued that certificate
 * @param rootTokenFile null if the configuration names none
 */
public record LocalEndpoints(
        List<String> urls,
        @Nullable Path certificate,
        List<Path> authorities,
        @Nullable Path rootTokenFile) {
    /**
     * Reads a configuration, which need not have a node_id.
     *
     * @return null if it names no address for clients: any program may be listening on the default one
     * @throws ConfigException when the file cannot be read, or has an error
     */
    public static @Nullable LocalEndpoints read(Path file) throws ConfigException {
        Values values = new Values();
        new ConfigFile(file, values).read();
        values.problems.throwIfAny(file.toString());
        return values.memberLines() != null || values.isSet(Settings.HTTP_LISTEN) ? of(values) : null;
    }

    private static LocalEndpoints of(Values values) {
        Path certificate = values.require(Settings.HTTP_CERTIFICATE);
        boolean hasTls = !certificate.equals(ValueType.NONE);
        List<Address> addresses = new ArrayList<>();
        for (Candidate member : Candidate.all(values)) {
            if (member.http() != null) {
                boolean isSelf = Objects.equals(member.id(), values.given(Settings.NODE_ID));
                addresses.add(isSelf ? 0 : addresses.size(), member.http());
            }
        }
        // The machine may not reach itself at its advertised address. But only that one is sure to be in a certificate.
        Address listen = Candidate.local(values.given(Settings.HTTP_LISTEN));
        if (listen != null && !addresses.contains(listen)) {
            addresses.add(hasTls ? addresses.size() : 0, listen);
        }
        String scheme = hasTls ? "https://" : "http://";
        Path token = values.require(Settings.ROOT_TOKEN_FILE);
        return new LocalEndpoints(
                addresses.stream().map(address -> scheme + address).toList(),
                hasTls ? certificate : null,
                Stream.of(Settings.RAFT_CA, Settings.CLIENT_CA)
                        .map(values::require)
                        .filter(file -> !file.equals(ValueType.NONE))
                        .toList(),
                token.equals(ValueType.NONE) ? null : token);
    }
}
