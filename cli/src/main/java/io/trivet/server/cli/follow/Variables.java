package io.trivet.server.cli.follow;

import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The environment variables that records stand for.
 *
 * @param skipped the reasons by name; none quotes a value
 */
record Variables(Map<String, String> values, Map<String, String> skipped) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** The variables with which a key could choose the code that the command runs. Some programs read them in lower case too. */
    private static final Pattern RESERVED = Pattern.compile("""
            TRIVET_.*
            # search paths, such as PATH, CLASSPATH and NLSPATH, and where programs find their startup files
            | [A-Z0-9]*PATH | .*_(LIBRARY|PLUGIN|MODULE|LOAD)_PATH | HOME | XDG_.* | TMPDIR
            # the loader and system libraries
            | (LD|DYLD|GLIBC|GCONV|OPENSSL|KRB5|GTK|GIO)_.* | HOSTALIASES | TERMINFO.*
            # shells
            | BASH.* | ENV | SHELL | SHELLOPTS | IFS | PS[0-4] | PROMPT_COMMAND | GLOBIGNORE | ZDOTDIR
            # interpreters, and the scripts that start them
            | .*_OPTS | .*JAVA_(TOOL_)?OPTIONS | (JAVA|JDK|JRE)_HOME | JAVACMD
            | NODE_(OPTIONS|PATH|REPL_.*|COMPILE_CACHE) | (NPM_CONFIG|YARN|PIP|UV|GEM|BUNDLE|LUA|CORECLR|COMPLUS)_.*
            | PYTHON(?!UNBUFFERED$).* | GUNICORN_CMD_ARGS | PERL(5.*|LIB|IO.*|_.*) | RUBY.* | PHPRC | PHP_INI_SCAN_DIR
            | DOTNET_(STARTUP_HOOKS|ROOT.*|ADDITIONAL_DEPS|.*PROFIL.*) | ERL_(.*FLAGS|LIBS) | ELIXIR_ERL_OPTIONS
            | R_(PROFILE|ENVIRON|LIBS).* | GOFLAGS
            # programs that others call, and files that name such programs
            | .*(EDITOR|PAGER|ASKPASS) | VISUAL | BROWSER | LESS(OPEN|CLOSE) | TAR_OPTIONS | RSYNC_RSH | MAKEFLAGS
            | GIT_(SSH.*|CONFIG.*|DIR|EXEC_PATH|EXTERNAL_DIFF|PROXY_COMMAND|TEMPLATE_DIR) | KUBECONFIG | AWS_CONFIG_FILE
            """, Pattern.COMMENTS | Pattern.CASE_INSENSITIVE);

    /**
     * @param allowed the reserved names that a key may set
     * @param charset that in which the command receives its environment
     */
    static Variables of(Map<String, KeyValue> records, Set<String> allowed, Charset charset) {
        Variables variables = new Variables(new TreeMap<>(), new TreeMap<>());
        records.forEach((name, record) -> {
            String value = withoutFinalLineBreaks(record.text());
            String refusal = refusal(name, value, allowed, charset);
            if (refusal == null) {
                variables.values.put(name, value);
            } else {
                variables.skipped.put(name, refusal);
            }
        });
        return variables;
    }

    /** Whether each record has its variable. */
    boolean isComplete() {
        return skipped.isEmpty();
    }

    private static @Nullable String refusal(String name, String value, Set<String> allowed, Charset charset) {
        if (!NAME.matcher(name).matches()) {
            return "a variable's name has only ASCII letters, digits and _, and begins with no digit";
        } else if (RESERVED.matcher(name).matches() && !allowed.contains(name)) {
            return "this variable can make the command run other code; to set it, pass --allow " + name;
        } else if (!Keys.isText(value) || value.indexOf('\0') >= 0) {
            return "its value is not text in UTF-8, or has a NUL";
        } else if (!charset.newEncoder().canEncode(value)) {
            return "its value has a character that is not in " + charset + ", the charset of the locale";
        }
        return null;
    }

    /** A value that comes from a file ends with a line break, which no program expects in a variable. */
    private static String withoutFinalLineBreaks(String value) {
        int end = value.length();
        while (end > 0 && (value.charAt(end - 1) == '\n' || value.charAt(end - 1) == '\r')) {
            end--;
        }
        return value.substring(0, end);
    }
}
