package io.trivet.server.cli.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code dist/trivet-generator}. */
@Tag("gate")
class MountGeneratorTest {
    static Stream<Arguments> configurations() {
        return Stream.of(
                Arguments.of("#data_dir: /old\ndata_dir: /m/a\n", "UTF-8", "/m/a"),
                Arguments.of("\uFEFFdata_dir:   /m/a/  # or /m/b\r\n", "UTF-8", "/m/a"),
                Arguments.of("data_dir: /m/a\r\n", "UTF-16", "/m/a"),
                Arguments.of("data_dir: '/m/a #5% \"ä\"'\n", "UTF-8", "/m/a #5%% \\\"ä\\\""),
                Arguments.of("{\"node_id\": \"a\", \"data_dir\": \"/m/a,b\"}", "UTF-8", "/m/a,b"),
                Arguments.of("data_dir: /m/a,b\n", "UTF-8", "/m/a,b"),
                Arguments.of("data_dir: $STATE_DIR\n", "UTF-8", "/var/lib/trivet"),
                Arguments.of("{data_dir: m/../m/a, node_id: a}", "UTF-8", "/m/a"));
    }

    @ParameterizedTest
    @MethodSource("configurations")
    void when_dataDirIsWrittenInAnyUsualWay_then_theServiceRequiresItsMounts(
            String text, Charset charset, String expected, @TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("trivet.yaml"), text, charset);

        assertEquals(List.of("[Unit]", "RequiresMountsFor=\"" + expected + "\""), generate(folder, ""));
    }

    /** At boot, the data may be on the outer disk, which is not mounted yet. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            false, /a,        /a/b c/data,
            true,  /other,    /a/b c/data,
            true,  /a/b c/,   /a,          -a-b\\x20c.mount
            false, /a;/a/b c, /a,          -a-b\\x20c.mount
            """)
    void when_theDataMayBeThereWithoutAMount_then_theServiceOnlyWaitsForIt(
            boolean hasData, String listed, String required, String awaited, @TempDir Path temporary) throws Exception {
        Path folder = temporary.toRealPath();
        Path data = Files.createDirectories(folder.resolve("a/b c/data"));
        Files.createFile(data.resolve(hasData ? "node.json" : "NOT_MOUNTED"));
        Files.writeString(folder.resolve("trivet.yaml"), "data_dir: " + data);
        String fstab = Stream.of(listed.split(";", -1))
                .map(point -> "/dev/none " + (folder + point).replace(" ", "\\040") + " ext4 noauto\n")
                .collect(Collectors.joining());

        List<String> lines = generate(folder, fstab);

        assertEquals("RequiresMountsFor=\"" + folder + required + "\"", lines.get(lines.size() - 1));
        assertTrue(
                awaited == null
                        ? lines.size() == 2
                        : lines.get(1).startsWith("After=") && lines.get(1).endsWith(awaited),
                lines::toString);
    }

    private static List<String> generate(Path folder, String fstab) throws Exception {
        ProcessBuilder generator = new ProcessBuilder("../dist/trivet-generator", folder.toString());
        generator
                .environment()
                .put("TRIVET_CONFIG", folder.resolve("trivet.yaml").toString());
        generator
                .environment()
                .put(
                        "SYSTEMD_FSTAB",
                        Files.writeString(folder.resolve("fstab"), fstab).toString());

        assertEquals(0, generator.start().waitFor());
        List<String> lines = Files.readAllLines(folder.resolve("trivet.service.d/data-dir.conf"));
        return lines.subList(1, lines.size());
    }
}
