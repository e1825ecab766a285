package io.trivet.server.cli;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.CommandGroup;
import io.trivet.server.config.ConfigException;
import picocli.CommandLine.Command;

/** {@code trivet auth}: stores or clears the cluster's requirement of tokens. */
@Command(
        name = "auth",
        description = "Stores or clears that the cluster requires tokens. Needs the root token.",
        subcommands = {AuthCommand.Require.class, AuthCommand.Clear.class})
final class AuthCommand extends CommandGroup {
    @Command(
            name = "require",
            description = {
                "Makes every member require tokens, even one without a root token.",
                "The cluster does that by itself once all members run with a root token."
            })
    static final class Require extends ClusterCommand {
        @Override
        protected void run() throws ConfigException {
            try (TrivetClient client = endpoints.connect()) {
                client.requireTokens();
            }
            print("stored: every member requires tokens, even one without a root token");
        }
    }

    @Command(
            name = "clear",
            description =
                    "Lets members without a root token serve every client, unless etcdctl auth enable is in effect.")
    static final class Clear extends ClusterCommand {
        @Override
        protected void run() throws ConfigException {
            try (TrivetClient client = endpoints.connect()) {
                client.clearTokenRequirement();
            }
            print(
                    "cleared: a member without a root token lets every client in, unless etcdctl auth enable is in effect");
            print("to turn tokens off, remove the root token from each configuration, and restart the nodes");
        }
    }
}
