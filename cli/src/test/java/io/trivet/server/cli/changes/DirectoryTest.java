package io.trivet.server.cli.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Keys;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryTest {
    private Path top;

    @BeforeEach
    void create(@TempDir Path home) throws IOException {
        top = Files.createDirectory(home.resolve("config"));
    }

    /** @param name percent-encoded, so that no locale matters */
    private void write(String name, String text) throws IOException {
        Path file = Path.of(URI.create(top.toUri() + name));
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private Path link(String name, String target) throws IOException {
        return Files.createSymbolicLink(top.resolve(name), Path.of(target));
    }

    private static List<String> read(Path directory) {
        List<String> all = new ArrayList<>();
        Directory.scan(directory, "p/").forEach(entry -> all.add(entry.key() + "=" + Keys.of(entry.value())));
        return all;
    }

    private static void assertRefused(Path directory, String text) {
        String message = assertThrows(RefusedException.class, () -> Directory.scan(directory, "p/"))
                .getMessage();
        assertTrue(message.contains(text), message);
    }

    @Test
    void when_filesAreRead_then_theyAreInTheOrderOfTheirKeysBytes_andGitsOwnAreSkipped() throws IOException {
        for (String name : List.of(
                "%F0%9F%98%80",
                "%EF%BC%A1",
                "a/b",
                "a.b",
                "%5B%2541+%5D",
                ".gitignore",
                "..x",
                ".git/config",
                "a/.git",
                "c/.git/d",
                ".trivet-mirror/lock")) {
            write(name, "");
        }

        assertEquals(List.of("p/..x=", "p/.gitignore=", "p/[%41+]=", "p/a.b=", "p/a/b=", "p/Ａ=", "p/😀="), read(top));
    }

    @Test
    void when_linksStayInside_then_theyAreFollowed_asIsALinkToTheDirectory() throws IOException {
        write("base/db", "1");
        link("db", "base/db");
        link("prod", "base");

        assertEquals(List.of("p/base/db=1", "p/db=1", "p/prod/db=1"), read(link("../current", "config")));
    }

    @Test
    void when_itIsAKubernetesVolume_then_eachFileIsReadOnce() throws IOException {
        write("..2027_01_08.123/db", "1");
        write("..2027_01_08.123/env/PORT", "2");
        link("..data", "..2027_01_08.123");
        link("db", "..data/db");
        link("env", "..data/env");

        assertEquals(List.of("p/db=1", "p/env/PORT=2"), read(top));
    }

    @ParameterizedTest
    @CsvSource({
        "../config-secrets/key, outside the directory",
        "../config-secrets, outside the directory",
        ".git/config, or in .git",
        ".git, or in .git",
        "missing, is a broken link",
        "link, is a broken link",
        "., a directory that contains it"
    })
    void when_aLinkLeadsElsewhere_then_theDirectoryIsRefused(String target, String why) throws IOException {
        write("../config-secrets/key", "secret");
        write(".git/config", "secret");
        link("link", target);

        assertRefused(top, why);
    }

    @Test
    void when_aFileIsSpecial_then_itIsNotOpened() throws IOException {
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(top.resolve("s")));
            assertRefused(top, "s is no regular file");
        }
    }

    @Test
    void when_aNameIsNotUtf8_then_itIsRefused() throws IOException {
        write("gr%FCn/a", "");

        assertRefused(top, "not UTF-8");
    }

    @Test
    void when_aFileIsHuge_then_itIsRefusedUnread() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(top.resolve("dump").toFile(), "rw")) {
            file.setLength(5L << 30);
        }

        assertRefused(top, "p/dump has 5.0 GiB, more than limits.max_value");
    }

    @Test
    void when_thereIsNoDirectory_then_itIsRefused() throws IOException {
        write("file", "");

        assertRefused(top.resolve("file"), "is no directory");
        assertRefused(top.resolve("missing"), "there is no such file");
        assertRefused(Path.of(""), "is a shell variable unset?");
    }
}
