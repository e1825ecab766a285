package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client for JavaScript that is made of {@code /openapi.json} alone. Needs Node.js, and npm with its registry. */
@Tag("release:api")
class GeneratedClientTest {
    private static final String GENERATOR = "swagger-typescript-api@13.13.0";

    /** As docs/http-api.md has it. */
    private static final String PROGRAM = """
            import { Api } from './api.js'
            const api = new Api({ baseUrl: process.argv[2] })
            await api.set.setText({ key: 'users/ann', value: 'I am Ann' })
            const ann = await api.get.getText({ key: 'users/ann' })
            const users = await api.v1.listRecords({ prefix: 'users/' })
            console.log(ann.data.message, users.data.items.map(user => user.key))
            """;

    @TempDir
    private Path folder;

    @Test
    void when_aClientIsGenerated_then_itSetsGetsAndLists() throws Exception {
        assumeTrue(run("npm", "--version").code == 0, "there is no npm");
        Files.writeString(folder.resolve("package.json"), "{\"type\":\"module\"}");
        Ended install = run("npm", "install", "--no-audit", "--no-fund", GENERATOR);
        assumeTrue(install.code == 0, () -> "npm cannot install the generator: " + install.output);

        try (TestNode node = TestNode.ready(folder.resolve("node"))) {
            Files.writeString(
                    folder.resolve("openapi.json"),
                    node.send("GET", "/openapi.json", null).body());
            Ended generated = run(
                    "node_modules/.bin/swagger-typescript-api",
                    "generate",
                    "--path",
                    "openapi.json",
                    "--output",
                    ".",
                    "--name",
                    "api.ts",
                    "--js");
            assertEquals(0, generated.code, generated.output);
            Files.writeString(folder.resolve("program.js"), PROGRAM);
            Ended ended = run("node", "program.js", "http://127.0.0.1:" + node.port());
            assertEquals("I am Ann [ 'users/ann' ]", ended.output.strip());
        }
    }

    private record Ended(int code, String output) {}

    private Ended run(String... command) throws Exception {
        File output = Files.createTempFile(folder, "output", "").toFile();
        Process process;
        try {
            process = new ProcessBuilder(List.of(command))
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output)
                    .start();
        } catch (IOException e) { // there is no such program
            return new Ended(127, e.toString());
        }
        if (!process.waitFor(10, TimeUnit.MINUTES)) {
            process.destroyForcibly();
            return new Ended(124, "it takes too long");
        }
        return new Ended(process.exitValue(), Files.readString(output.toPath(), StandardCharsets.UTF_8));
    }
}
