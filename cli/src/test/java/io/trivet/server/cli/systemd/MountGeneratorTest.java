package io.trivet.server.cli.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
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
                Arguments.of("{data_dir: m/../m/a, node_id: a}", "UTF-8", "/m/a"));
    }

    @ParameterizedTest
    @MethodSource("configurations")
    void when_dataDirIsWrittenInAnyUsualWay_then_theServiceRequiresItsMounts(
            String text, Charset charset, String expected, @TempDir Path folder) throws Exception {
        Path config = Files.writeString(folder.resolve("trivet.yaml"), text, charset);
        ProcessBuilder generator = new ProcessBuilder("../dist/trivet-generator", folder.toString());
        generator.environment().put("TRIVET_CONFIG", config.toString());

        assertEquals(0, generator.start().waitFor());
        List<String> lines = Files.readAllLines(folder.resolve("trivet.service.d/data-dir.conf"));
        assertEquals(List.of("[Unit]", "RequiresMountsFor=\"" + expected + "\""), lines.subList(1, lines.size()));
    }
}
