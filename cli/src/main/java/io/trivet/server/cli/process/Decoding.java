package io.trivet.server.cli.process;

import java.io.File;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/**
 * Rejects text that the JVM has altered. It decodes arguments, variables and file names in the locale's charset, and
 * replaces invalid bytes with U+FFFD, so a command would use a different key, value or file. An intended U+FFFD looks the same.
 */
public final class Decoding {
    /** The way on where the locale's charset is in the way. */
    public static final String UTF_8_ADVICE = "set LC_ALL=C.UTF-8 for all commands that pass it on";

    private static final char REPLACEMENT = '\uFFFD';

    /** The labels of the parameters that are keys, and of those that are values. */
    private static final Set<String> KEY_LABELS = Set.of("KEY", "PREFIX", "NAME");

    private static final Set<String> VALUE_LABELS = Set.of("VALUE", "JSON", "TEXT");

    /** The variables that commands read, by the option that overrides them. */
    private static final Map<String, List<String>> VARIABLES = Map.of(
            "--endpoint", List.of("TRIVET_ENDPOINT"),
            "--ca", List.of("TRIVET_CA"),
            "--cert", List.of("TRIVET_CERT"),
            "--key", List.of("TRIVET_KEY"),
            "--token-file", List.of("TRIVET_TOKEN_FILE"),
            "--editor", List.of("VISUAL", "EDITOR"),
            "--tmp", List.of("TMPDIR"),
            "--from-user", List.of("ETCDCTL_USER"),
            "--from-password-file", List.of("ETCDCTL_PASSWORD"));

    private Decoding() {}

    /** Checks the arguments, also those from an {@code @FILE}, and the variables of the command that they name. */
    public static void check(ParseResult parsed, LocaleCharset locale) {
        List<CommandLine> commands = parsed.asCommandLineList();
        CommandLine command = commands.get(commands.size() - 1);
        List<String> arguments = parsed.expandedArgs();
        for (int i = 0; i < arguments.size(); i++) {
            if (isChanged(arguments.get(i))) { // not quoted, as it may be a secret
                String advice = command.getCommandName().equals("put") ? "; pass a binary value as - or @FILE" : "";
                throw new ParameterException(command, invalid("argument " + (i + 1)) + advice);
            }
        }
        for (ArgSpec argument : command.getParseResult().matchedArgs()) {
            for (String text : argument.originalStringValues()) {
                checkRecordText(command, argument.paramLabel(), text, locale);
            }
        }
        for (Map.Entry<String, List<String>> option : VARIABLES.entrySet()) {
            for (String variable : option.getValue()) {
                if (isChanged(System.getenv(variable))
                        && command.getCommandSpec().optionsMap().containsKey(option.getKey())
                        && !command.getParseResult().hasMatchedOption(option.getKey())) {
                    throw new ParameterException(command, invalid("the variable " + variable));
                }
            }
        }
    }

    /** Keys and values are converted to UTF-8. File names and a lock's command are not: they keep their bytes. */
    private static void checkRecordText(CommandLine command, String label, String text, LocaleCharset locale) {
        boolean isKey = KEY_LABELS.contains(label);
        boolean isValue = VALUE_LABELS.contains(label) && !text.startsWith("@");
        String where = locale.charset() + ", the charset of the locale; " + UTF_8_ADVICE;
        if ((isKey || isValue) && locale.looksLikeUtf8(text)) {
            throw new ParameterException(command, label + " seems to be in UTF-8, and not in " + where);
        } else if (isKey && locale.hasEscape(text)) {
            throw new ParameterException(command, label + " has an escape for a character that is not in " + where);
        }
    }

    /**
     * Converts a path on the command line. Java resolves a relative one against the decoded name of the working
     * directory, so that must be intact too.
     */
    public static Path path(String name) {
        String directory = System.getProperty("user.dir");
        if (!name.startsWith("/") && isChanged(directory) && !new File(directory).isDirectory()) {
            throw new TypeConversionException(invalid("the name of the working directory"));
        }
        return Path.of(name);
    }

    private static String invalid(String what) {
        return what + " is not valid " + charset()
                + ", the charset of the locale, or has U+FFFD; convert it, or set LC_ALL";
    }

    /** The charset in which the JVM passes arguments, variables and file names to the system. */
    public static Charset charset() {
        return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    }

    private static boolean isChanged(@Nullable String text) {
        return text != null && text.indexOf(REPLACEMENT) >= 0;
    }
}
