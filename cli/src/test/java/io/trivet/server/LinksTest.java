package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The links of the manual lead somewhere, in the repository and in the packages. */
class LinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    /** @param anchor empty if there is none */
    private record Link(Path page, Path target, String anchor) {}

    @Test
    void when_aPageHasALink_then_itsFileAndHeadingExist() throws IOException {
        List<Link> links = new ArrayList<>();
        try (Stream<Path> files = Stream.concat(Files.list(ROOT), Files.walk(ROOT.resolve("docs")))) {
            for (Path page : files.filter(LinksTest::isPage).toList()) {
                links.addAll(links(page, page));
            }
        }
        assertFalse(links.isEmpty());
        List<Link> broken = new ArrayList<>();
        for (Link link : links) {
            if (!Files.exists(link.target)
                    || !(link.anchor.isEmpty() || anchors(link.target).contains(link.anchor))) {
                broken.add(link);
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void when_aPageIsPackaged_then_soIsWhatItLinksTo() throws IOException {
        List<Path> packaged = new ArrayList<>();
        Files.readAllLines(ROOT.resolve("dist/files")).forEach(file -> packaged.add(ROOT.resolve(file)));
        List<Link> links = new ArrayList<>(links(ROOT.resolve("dist/README.md"), ROOT.resolve("README.md")));
        for (Path page : packaged.stream().filter(LinksTest::isPage).toList()) {
            links.addAll(links(page, page));
        }
        // What dist/package adds.
        Stream.of("README.md", "conf/trivet.yaml", "licences").forEach(file -> packaged.add(ROOT.resolve(file)));
        assertFalse(links.isEmpty());
        links.removeIf(link -> packaged.stream().anyMatch(file -> file.startsWith(link.target)));
        assertEquals(List.of(), links, "dist/files lacks them");
    }

    private static boolean isPage(Path file) {
        return file.toString().endsWith(".md");
    }

    /** @param place where the page is read */
    private static List<Link> links(Path page, Path place) throws IOException {
        return LINK.matcher(prose(page))
                .results()
                .map(link -> new Link(
                        page,
                        link.group(1).isEmpty()
                                ? place
                                : place.resolveSibling(link.group(1)).normalize(),
                        link.group(2) == null ? "" : link.group(2)))
                .toList();
    }

    /** As GitHub makes them. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(prose(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }
}
