package io.trivet.server.config;

import io.trivet.server.config.NodeConfig.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The members that a configuration lists, with their roles.
 *
 * @param observers the IDs of those members that are observers
 */
public record MemberList(List<Member> members, Set<String> observers) {
    public static final MemberList NOTHING = ofVoters(List.of());

    public static MemberList ofVoters(List<Member> voters) {
        return new MemberList(voters, Set.of());
    }

    /** Reads a file as {@link ConfigLoader#members} does. */
    public static MemberList read(Path file) throws ConfigException {
        return new MemberList(ConfigLoader.members(file), ConfigLoader.observers(file));
    }
}
