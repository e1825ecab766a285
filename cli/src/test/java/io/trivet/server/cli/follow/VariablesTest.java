package io.trivet.server.cli.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which records become variables. */
class VariablesTest {
    private static Map<String, String> values(String name, String... allowed) {
        return Variables.of(Records.of(name, "v"), Set.of(allowed), UTF_8).values();
    }

    @Test
    void when_aVariableChoosesCode_then_onlyItsNameAllowsIt() {
        String names =
                "PATH LD_PRELOAD LD_LIBRARY_PATH DYLD_INSERT_LIBRARIES GCONV_PATH GLIBC_TUNABLES BASH_ENV ENV IFS PS4"
                        + " SHELLOPTS HOME JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS JAVA_OPTS CLASSPATH NODE_OPTIONS"
                        + " npm_config_script_shell PYTHONPATH PYTHONSTARTUP PERL5OPT RUBYOPT GIT_SSH_COMMAND PAGER TRIVET_ENDPOINT";
        for (String name : names.split(" ", -1)) {
            assertEquals(Map.of(), values(name, "OTHER"), name);
            assertEquals(Map.of(name, "v"), values(name, name));
        }
    }

    @Test
    void when_aVariableIsAnOrdinarySetting_then_itIsSet() {
        String names =
                "DB_HOST db_host _x2 PORT NODE_ENV NODE_ID RAILS_ENV ENVIRONMENT DATA_PATH GIT_SHA LDAP_URL HOME_URL"
                        + " PYTHONUNBUFFERED AWS_REGION TZ";
        for (String name : names.split(" ", -1)) {
            assertEquals(Map.of(name, "v"), values(name));
        }
    }

    @Test
    void when_aNameIsNoVariable_then_itIsSkippedEvenIfAllowed() {
        for (String name : new String[] {"", "2x", "a/b", "a.b", "a=b", "a\n", "ä", "BASH_FUNC_ls%%", "a\0"}) {
            assertEquals(Map.of(), values(name, name), name);
        }
    }

    @Test
    void when_aValueCannotBePassed_then_itIsSkipped_andNotQuoted() {
        Variables variables = Variables.of(
                Records.of("NUL", "secret\0", "BYTES", "secret\uDCFF", "EAST", "secret東", "WEST", "é"),
                Set.of(),
                ISO_8859_1);
        assertEquals(Map.of("WEST", "é"), variables.values());
        assertEquals(Set.of("NUL", "BYTES", "EAST"), variables.skipped().keySet());
        assertFalse(variables.skipped().toString().contains("secret"));
    }

    @Test
    void when_aValueComesFromAFile_then_onlyItsFinalLineBreaksGo() {
        assertEquals(
                Map.of("A", "db1", "B", "one\ntwo ", "C", ""),
                Variables.of(Records.of("A", "db1\r\n", "B", "one\ntwo \n\n", "C", "\n"), Set.of(), UTF_8)
                        .values());
    }
}
