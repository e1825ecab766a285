package io.trivet.server.cli.setup;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.MemberList;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;

/** The texts of the configuration files. */
final class Configurations {
    static final String FILE = "trivet.yaml";

    private Configurations() {}

    static String ofServer(String clusterId, Member self, MemberList members) {
        return String.format(
                Locale.ROOT, """
                # A node of a Trivet cluster. $CONFIG_DIR is this file's directory. $STATE_DIR is /var/lib/trivet if that is /etc/trivet,
                # and otherwise the directory "data" beside this file.
                node_id: "%s"
                cluster_id: "%s"
                data_dir: $STATE_DIR
                %s
                http:
                %s  tls:
                    certificate: $CONFIG_DIR/node.crt
                    key: $CONFIG_DIR/node.key
                raft:
                %s  tls:
                    certificate: $CONFIG_DIR/node.crt
                    key: $CONFIG_DIR/node.key
                    ca: $CONFIG_DIR/ca.crt
                auth:
                  root_token_file: $CONFIG_DIR/root-token
                """, self.id(), clusterId, list(members), listen(self.http()), listen(self.raft()));
    }

    /** A machine may resolve its own name to loopback, as Debian does, or to an address that NAT translates. */
    private static String listen(Address address) {
        return address.isLoopback() || address.isLiteral() ? "" : "  listen: 0.0.0.0:" + address.port() + "\n";
    }

    static String ofOperator(String clusterId, MemberList members) {
        return String.format(Locale.ROOT, """
                # What the command line needs for a Trivet cluster. Name this file in TRIVET_CONFIG, or with --config.
                cluster_id: "%s"
                %s
                # The nodes speak TLS, with certificates from this CA.
                http:
                  tls:
                    certificate: $CONFIG_DIR/ca.crt
                raft:
                  tls:
                    ca: $CONFIG_DIR/ca.crt
                auth:
                  root_token_file: $CONFIG_DIR/root-token
                """, clusterId, list(members));
    }

    /** The text of an existing file with other members. All else in it stays, as the operator may have added settings. */
    static String withMembers(Path file, MemberList members) throws SetupException, ConfigException, IOException {
        MemberList listed = MemberList.read(file);
        String text = TextFile.read(file);
        if (!listed.equals(members) && !text.contains(list(listed))) {
            throw new SetupException(file + " has a list of members in another format; replace it with:\n"
                    + list(members).stripTrailing());
        }
        return text.replace(list(listed), list(members));
    }

    private static String list(MemberList members) {
        return members.members().stream()
                .map(member ->
                        "  - {id: \"" + member.id() + "\", raft: \"" + member.raft() + "\", http: \"" + member.http()
                                + "\"" + (members.observers().contains(member.id()) ? ", observer: true}\n" : "}\n"))
                .collect(Collectors.joining("", "members:\n", ""));
    }
}
