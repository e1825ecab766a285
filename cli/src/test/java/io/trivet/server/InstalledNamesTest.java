package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Help and messages name commands and documents that every installation has, in a way that works from any directory. */
class InstalledNamesTest {
    private static final Pattern COMMENT = Pattern.compile("^\\s*(/?\\*|//).*|\\s// .*");
    private static final Pattern OF_A_CHECKOUT =
            Pattern.compile("(?<![\\w/])(bin|docs|conf|dist)/[a-z]|\\bmvn\\b|(?<![\\w/\"-])[\\w-]+\\.md\\b");
    private static final Pattern INSTALLED =
            Pattern.compile("(?:Installation\\.file\\(\"|\\$\\{sys:trivet\\.home:-[^}]*}/)([^\"]+)\"");

    /** The source has the text of all help, in annotations. */
    @Test
    void when_textNamesAFile_then_everyInstallationHasIt() throws IOException {
        List<String> packaged = Files.readAllLines(Sources.ROOT.resolve("dist/files"));
        List<String> wrong = new ArrayList<>();
        for (Path source : Sources.matching("(?!bench/)[^/]+/src/main/.*\\.(java|js|json|html)")) {
            for (String line : Files.readAllLines(source)) {
                Matcher installed = INSTALLED.matcher(COMMENT.matcher(line).replaceAll(""));
                boolean isMissing = installed
                        .results()
                        .map(name -> name.group(1))
                        .anyMatch(file -> Files.notExists(Sources.ROOT.resolve(file))
                                || packaged.stream().noneMatch(file::startsWith));
                if (isMissing || OF_A_CHECKOUT.matcher(installed.replaceAll("")).find()) {
                    wrong.add(source.getFileName() + ": " + line.strip());
                }
            }
        }
        assertEquals(List.of(), wrong);
    }
}
