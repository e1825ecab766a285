import io.trivet.server.cli.Main;
import java.io.File;
import java.io.IOException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Writes the source of each command's man page, for Asciidoctor. Maven runs it from its source: {@code java ManPages.java
 * DIRECTORY}.
 */
final class ManPages {
    private ManPages() {}

    public static void main(String[] arguments) throws IOException {
        CommandLine commands = Main.allCommands();
        keepFooters(commands);
        System.exit(ManPageGenerator.generateManPage(
                new File(arguments[0]), null, new boolean[0], false, commands.getCommandSpec()));
    }

    /** The generator omits a footer without a heading. Asciidoctor would turn the {@code --} of an example into a dash. */
    private static void keepFooters(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.footerHeading("Notes")
                .footer(Stream.of(usage.footer())
                        .filter(line -> !line.isEmpty())
                        .map(line -> "pass:c[" + line.replace("]", "\\]") + "]")
                        .toArray(String[]::new));
        command.getSubcommands().values().stream().distinct().forEach(ManPages::keepFooters);
    }
}
