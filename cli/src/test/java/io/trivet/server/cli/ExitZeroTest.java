package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.Run;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exit code 0 means that it was done. */
class ExitZeroTest {

    private static Run run(String line) {
        return trivet(line.split(" ", -1));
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
        Run run = run(line).fails(2);
        assertEquals("", run.out());
        assertTrue(run.err().contains("--help"), run.err());
    }

    @Test
    void when_aValueIsTakenForAnOption_then_theMessageSaysSo() {
        Run run = run("put k -Vx9").fails(2);
        assertTrue(run.err().startsWith("an argument is taken for an unknown option; put -- before"), run.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"help put", "help get k", "help member add"})
    void when_anUnknownWordComesBeforeACommand_then_theMessageNamesIt(String line) {
        Run run = run(line).fails(2);
        assertTrue(run.err().startsWith("there is no command 'help'"), run.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "-V", "put -h", "get --version", "--help get", "member add --ca x --help"})
    void when_onlyHelpIsAskedFor_then_itIsPrinted(String line) {
        Run run = run(line).succeeds();
        assertFalse(run.out().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "get -V", "server --check", "completion --zsh-function"})
    void when_theOutputCannotBeWritten_then_theCommandFails(String line) {
        assertEquals(
                new Run(6, "", "trivet: cannot write to standard output\n"), Run.withoutOutput(line.split(" ", -1)));
    }
}
