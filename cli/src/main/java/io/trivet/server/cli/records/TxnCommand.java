package io.trivet.server.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.TrivetClient;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet txn}. Only the cluster validates the JSON, so that errors are always reported in the same way. */
@Command(
        name = "txn",
        description = {
            "Runs a transaction: applies its operations atomically if all comparisons hold.",
            "Otherwise it runs the else branch and exits with 1."
        },
        footer = {"", "Example: txn '{\"then\": [{\"op\": \"add\", \"key\": \"visits\", \"by\": 1}]}'"})
final class TxnCommand extends RecordCommand {
    @Parameters(
            paramLabel = "JSON",
            description = "the request body of POST /v1/txn, - for standard input, or @FILE to read a file")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String transaction;

    @Option(names = "--json", description = "print the response as JSON, even on a terminal")
    private boolean isJson;

    TxnCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        byte[] request = input(transaction);
        String response = client.transact(request);
        ObjectMapper mapper = new ObjectMapper();
        JsonNode json = mapper.readTree(response);
        boolean hasSucceeded = json.path("succeeded").asBoolean();
        ExitCode code = decide(hasSucceeded ? ExitCode.OK : ExitCode.NEGATIVE);
        if (isJson || !terminal.isInteractive()) {
            terminal.printJson(response.strip());
        } else {
            JsonNode operations = mapper.readTree(request).path(hasSucceeded ? "then" : "else");
            terminal.println(
                    hasSucceeded
                            ? "done, at revision " + json.path("revision")
                            : "the comparisons do not hold" + (operations.isEmpty() ? "" : "; instead:"));
            for (int i = 0; i < operations.size(); i++) {
                printResult(operations.path(i), json.path("results").path(i));
            }
        }
        return code;
    }

    private void printResult(JsonNode operation, JsonNode result) throws IOException {
        String name = result.path("op").asText();
        String on = KeyValueJson.text(operation, operation.has("prefix") ? "prefix" : "key");
        String start = (name + " " + Text.line(on)).strip() + ": ";
        switch (name) {
            case "put" -> terminal.println(start + (result.path("created").asBoolean() ? "created" : "replaced"));
            case "append" -> terminal.println(start + Text.line(KeyValueJson.text(result, "key")));
            case "add" -> terminal.println(start + result.path("value").asText());
            case "delete" -> terminal.println(start + result.path("deleted") + " deleted");
            case "get" -> terminal.println(start + value(result.path("record"), "there is no such key"));
            case "list" -> {
                terminal.println(start
                        + result.path("items").size()
                        + (result.path("more").asBoolean() ? ", and more" : ""));
                for (JsonNode item : result.path("items")) {
                    terminal.println("  " + Text.line(KeyValueJson.text(item, "key")) + "\t" + value(item, ""));
                }
            }
            default -> terminal.println(start + result);
        }
    }

    private String value(JsonNode record, String otherwise) {
        return record.isObject() ? terminal.shortLine(KeyValueJson.bytes(record, "value")) : otherwise;
    }
}
