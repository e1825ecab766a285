package io.trivet.server.cli.setup;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the members on the command line, and checks that they can be one cluster. */
final class MemberArguments {
    static final String FORM = "ID=HOST[:PORT[:RAFT_PORT]]";
    static final String HTTP_PORT = "8001";
    static final String RAFT_PORT = "7001";

    private static final Pattern WITH_PORTS = Pattern.compile("(\\[.*]|[^:]*)(?::([^:]*))?(?::([^:]*))?");

    /** Without brackets, all colons of an IPv6 address are its own. */
    private static final Pattern BARE_IPV6 =
            Pattern.compile("[0-9a-fA-F:]*::[0-9a-fA-F:.]*|([0-9a-fA-F]+:){7}[0-9a-fA-F]+");

    /** An ID is also the name of a directory here, of files beside the CA's for {@code trivet certs}, and an argument of commands. */
    private static final Pattern RESERVED_ID = Pattern.compile("(?i)[.-].*|ca|" + OperatorDirectory.NAME);

    private MemberArguments() {}

    static List<Member> parse(List<String> arguments) throws SetupException {
        List<Member> members = new ArrayList<>();
        for (String argument : arguments) {
            members.add(parse(argument));
        }
        requireDistinctIds(members);
        return members;
    }

    private static Member parse(String argument) throws SetupException {
        String[] parts = argument.split("=", 2);
        String place = parts[parts.length - 1];
        Matcher address = WITH_PORTS.matcher(BARE_IPV6.matcher(place).matches() ? "[" + place + "]" : place);
        if (parts.length < 2 || !address.matches()) {
            throw new SetupException("'" + argument + "' is not " + FORM
                    + ", such as node1=10.0.0.1, node1=one.example.com:8001:7001 or node1=[fd00::1]:8001");
        }
        String id = parts[0];
        String http = address.group(1) + ":" + Objects.requireNonNullElse(address.group(2), HTTP_PORT);
        String raft = address.group(1) + ":" + Objects.requireNonNullElse(address.group(3), RAFT_PORT);
        check("the ID in '" + argument + "'", "id", id);
        check("the address in '" + argument + "'", "http", http);
        check("the address in '" + argument + "'", "raft", raft);
        if (RESERVED_ID.matcher(id).matches()) {
            throw new SetupException("'" + id + "' cannot be an ID here: it must not begin with . or -, or be ca or "
                    + OperatorDirectory.NAME);
        }
        return new Member(id, Address.parse(raft), Address.parse(http));
    }

    private static void check(String what, String key, String value) throws SetupException {
        try {
            ConfigLoader.check("members[0]." + key + "=" + value);
        } catch (ConfigException e) {
            throw new SetupException(what + " " + e.problems().get(0).sentence());
        }
    }

    /** Returns the earlier members in their order, each replaced by a named one with its ID, and then the new ones. */
    static List<Member> merge(List<Member> earlier, List<Member> named) {
        Map<String, Member> members = new LinkedHashMap<>();
        Stream.concat(earlier.stream(), named.stream()).forEach(member -> members.put(member.id(), member));
        return List.copyOf(members.values());
    }

    static void requireOneCluster(List<Member> members) throws SetupException {
        if (members.size() > Settings.MAX_MEMBERS) {
            throw new SetupException(
                    "a configuration lists at most " + Settings.MAX_MEMBERS + " members, not " + members.size());
        }
        requireDistinctIds(members);
        Map<Address, String> owners = new HashMap<>();
        for (Member member : members) {
            for (Address address : List.of(member.http(), member.raft())) {
                String other = owners.putIfAbsent(address, member.id());
                if (other != null) {
                    throw new SetupException(other + " and " + member.id() + " both have " + address
                            + "; each needs two ports of its own, as in " + FORM);
                }
            }
            if (member.raft().isLoopback() != members.get(0).raft().isLoopback()) {
                throw new SetupException("only one of " + members.get(0).id() + " and " + member.id()
                        + " is on loopback, where other machines cannot reach it");
            }
        }
    }

    /** Some file systems ignore case, as certificates do. */
    private static void requireDistinctIds(List<Member> members) throws SetupException {
        Set<String> ids = new HashSet<>();
        for (Member member : members) {
            if (!ids.add(member.id().toLowerCase(Locale.ROOT))) {
                throw new SetupException("two members have the ID " + member.id());
            }
        }
    }
}
