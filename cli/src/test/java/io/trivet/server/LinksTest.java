package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
    private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");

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
        for (String entry : Files.readAllLines(ROOT.resolve("dist/files"))) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(entry))) {
                files.forEach(packaged::add);
            }
        }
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

    @Test
    void when_theManualHasAPage_then_itIsTwoClicksFromTheReadme() throws IOException {
        Path index = ROOT.resolve("docs/README.md");
        assertTrue(targets(ROOT.resolve("README.md")).contains(index));
        List<Path> listed = targets(index);
        try (Stream<Path> files = Files.list(ROOT.resolve("docs"))) {
            assertEquals(
                    List.of(index),
                    files.filter(file -> isPage(file) && !listed.contains(file)).toList());
        }
    }

    /** Users keep their copies of {@code conf/alerts.yaml}. */
    @Test
    void when_aReleasedAlertNamesAnAnchor_then_itStays() throws IOException {
        assertTrue(anchors(ROOT.resolve("docs/backup.md")).contains("the-archive-is-behind"));
        List<String> released = new ArrayList<>(List.of(
                "a-certificate-ends",
                "a-member-is-behind",
                "a-node-is-unreachable",
                "a-node-knows-no-leader",
                "a-node-lags",
                "clients-get-401-or-403",
                "clients-get-429",
                "clients-get-503",
                "clients-get-504",
                "everything-is-slow",
                "snapshots-fail",
                "space-is-short",
                "the-audit-log-fails",
                "the-leader-changes-again-and-again",
                "there-is-no-leader",
                "there-is-no-new-backup"));
        released.removeAll(anchors(ROOT.resolve("docs/troubleshooting.md")));
        assertEquals(List.of(), released);
    }

    private static List<Path> targets(Path page) throws IOException {
        return links(page, page).stream().map(Link::target).toList();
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
        Stream<String> headings = HEADING.matcher(prose(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'));
        return Stream.concat(headings, ANCHOR.matcher(prose(page)).results().map(tag -> tag.group(1)))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }
}
