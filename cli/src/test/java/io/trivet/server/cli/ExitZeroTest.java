package io.trivet.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exit code 0 means that it was done. */
class ExitZeroTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String line) {
        return Main.run(new PrintWriter(out), new PrintWriter(err), line.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put k -Vx9",
                "put k -V",
                "put k --help",
                "put -h v",
                "put -h -V",
                "put -h -- v",
                "put k v --version",
                "put k v --content-type -h",
                "get -hosts/a",
                "get -qh",
                "get -hV",
                "get -h=true",
                "get --help=true",
                "get --hel",
                "list -05",
                "delete -Very --prefix",
                "import -nh",
                "lock l df -h",
                "member remove -host1",
                "member -h remove n1",
                "snapshot save -Vault",
                "-V put k v",
                "-- put k v",
                "wach --help"
            })
    void when_dataLooksLikeARequestForHelp_then_itIsRefused(String line) {
        assertEquals(2, run(line), err::toString);
        assertEquals("", out.toString());
        assertTrue(err.toString().contains("--help"), err::toString);
    }

    @Test
    void when_aValueIsTakenForAnOption_then_theMessageSaysSo() {
        assertEquals(2, run("put k -Vx9"));
        assertTrue(err.toString().startsWith("Unknown option: '-Vx9'; put -- before"), err::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"help put", "help get k", "help member add"})
    void when_anUnknownWordComesBeforeACommand_then_theMessageNamesIt(String line) {
        assertEquals(2, run(line));
        assertTrue(err.toString().startsWith("there is no command 'help'"), err::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "-V", "put -h", "get --version", "--help get", "member add --ca x --help"})
    void when_onlyHelpIsAskedFor_then_itIsPrinted(String line) {
        assertEquals(0, run(line), err::toString);
        assertFalse(out.toString().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "get -V", "server --check", "completion --zsh-function"})
    void when_theOutputCannotBeWritten_then_theCommandFails(String line) {
        PrintWriter closed = new PrintWriter(out);
        closed.close();

        assertEquals(6, Main.run(closed, new PrintWriter(err), line.split(" ", -1)));
        assertEquals("trivet: cannot write to standard output\n", err.toString());
    }
}
