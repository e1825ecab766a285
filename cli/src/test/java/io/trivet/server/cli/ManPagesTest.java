package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a package installs beside the program: man pages and completions. */
class ManPagesTest {
    private static String run(String... arguments) {
        return trivet(arguments).succeeds().all();
    }

    @Test
    void when_pagesAreWritten_then_eachCommandHasOne_unlessItIsHidden(@TempDir Path directory) throws IOException {
        assertEquals("", run("man-pages", directory.toString()));

        String add = Files.readString(directory.resolve("trivet-member-add.1"));
        assertTrue(add.contains(".SH NAME\ntrivet\\-member\\-add \\- Adds "), add);
        assertTrue(add.contains("\\fB\\-\\-raft\\fR=\\fI"), add);
        String all = Files.readString(directory.resolve("trivet.1"));
        assertTrue(all.contains("\\fBtrivet\\-get\\fR(1)"), all);
        assertFalse(all.contains("man\\-pages"), all);
        assertFalse(Files.exists(directory.resolve("trivet-man-pages.1")));
    }

    @Test
    void when_textLooksLikeRoff_then_itStaysText() {
        assertEquals("\\&.so \\efB \\(aqa\\-b\\(aq .x \\[u2026]", ManPage.escape(".so \\fB 'a-b'\n.x …"));
    }

    @Test
    void when_zshLoadsTheFunction_then_itHasNestedCommandsAndTheirOptions() {
        String function = run("completion", "--zsh-function");

        assertTrue(function.startsWith("#compdef trivet\n"), function);
        assertTrue(function.contains("argument:add) __trivet_member_add ;;"), function);
        assertTrue(function.contains("'*--endpoint=["), function);
    }
}
