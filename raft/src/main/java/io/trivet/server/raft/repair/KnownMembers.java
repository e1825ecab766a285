package io.trivet.server.raft.repair;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Incarnation;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Raft addresses of the other members, as far as a node knows them without its store.
 *
 * @param all the members of its last run, or else the founders; and the members in its configuration, which may have
 *     been removed
 * @param ofLastRun the members of its last run; equal to {@code all} if its files do not record them
 */
public record KnownMembers(List<Address> all, List<Address> ofLastRun) {
    /** Reads the members. The lists are empty for a node that is not part of a cluster yet. */
    public static KnownMembers of(NodeConfig config, DataDirectory directory) throws IOException {
        Incarnation incarnation = directory.identity().incarnation();
        if (incarnation == null) {
            return new KnownMembers(List.of(), List.of());
        }
        List<Address> noted =
                PositionsFile.read(directory.raft(), incarnation.id()).members();
        Stream<Address> founders = incarnation.members().stream().map(founder -> Address.parse(founder.raft()));
        List<Address> all = Stream.concat(
                        noted.isEmpty() ? founders : noted.stream(),
                        config.members().stream().map(NodeConfig.Member::raft))
                .filter(member -> !member.equals(config.self().raft()))
                .distinct()
                .toList();
        return new KnownMembers(
                all,
                noted.isEmpty() ? all : all.stream().filter(noted::contains).toList());
    }
}
