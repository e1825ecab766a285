package io.trivet.server.cli.teams;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.message.QuotaJson;
import io.trivet.statemachine.quota.Quota;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet quota list}. */
@Command(name = "list", description = "Lists the quotas whose whole prefix the token may read, with their usage.")
final class QuotaListCommand extends AdminCommand {
    @Option(names = "--json", description = "print one quota per line, in the JSON of the HTTP API")
    private boolean isJson;

    QuotaListCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode administer(TrivetClient client) throws IOException {
        List<Quota> quotas = client.quotas().stream().map(Quotas::of).toList();
        if (isJson) {
            for (Quota quota : quotas) {
                terminal.printJson(QuotaJson.of(quota));
            }
        } else {
            terminal.println(Quotas.table(quotas));
        }
        return ExitCode.OK;
    }
}
