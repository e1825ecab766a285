package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What only looks like protection is refused, and no report repeats a secret. */
class SecretSettingsTest {
    private static final String SECRET = "c0ffee5ec4e7c0ffee5ec4e7";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "~",
                "null",
                "NULL",
                "None",
                "nil",
                "undefined",
                "false",
                "True",
                "off",
                "no",
                "$ROOT_TOKEN",
                "${ROOT_TOKEN}",
                "$(cat token)",
                "{{ token }}",
                "<no value>",
                "TRIVET_ROOT_TOKEN",
                "__ROOT_TOKEN__",
                "/etc/trivet/root-token",
                "/run/secrets/token",
                "/run/secrets/TrivetToken",
                "/etc/Trivet/Token",
                "src/secrets/Token",
                "./token",
                "~/Token",
                "secrets/root_token"
            })
    void when_rootTokenOnlyLooksLikeOne_then_itIsRefused(String text) throws IOException {
        for (String value : List.of(text, '"' + text + '"')) {
            String report = report("auth:\n  root_token: " + value + "\n");
            assertTrue(report.contains("line 2  auth.root_token: must be a token"), report);
        }
        assertTrue(report("node_id: a", "auth.root_token=" + text).contains("--set auth.root_token: must be"));
    }

    @Test
    void when_rootTokenNamesAFile_then_theSettingForFilesIsNamed() throws IOException {
        String report = report("auth: {root_token: " + Files.createFile(folder.resolve("Token")) + "}");
        assertTrue(report.endsWith("a file belongs in auth.root_token_file"), report);
    }

    @ParameterizedTest
    @ValueSource(strings = {SECRET, "secret", "12345", "/k3Jx+9a/Qe0Zr7LmW2pYg==", "k3Jx-9a_Qe0Zr7LmW2pYg", "nonesuch"})
    void when_rootTokenIsOne_then_itCounts(String token) throws Exception {
        for (String value : List.of(token, '"' + token + '"', "!!str " + token, "|\n    " + token)) {
            assertEquals(
                    token,
                    load("auth:\n  root_token: " + value + "\n")
                            .auth()
                            .rootToken()
                            .text());
        }
    }

    @Test
    void when_rootTokenIsNone_then_tokensAreOff() throws Exception {
        assertFalse(
                load("auth: {root_token: none, root_token_file: none}").auth().isOn());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth: {root_token: !env TOKEN}",
                "auth: {root_token: ! word}",
                "auth: {root_token: !!binary c2VjcmV0}",
                "auth: {root_token_file: !env FILE}",
                "auth: !vault {root_token: word}",
                "raft: !!null x",
                "cluster_id: !env CLUSTER",
                "http: {allowed_origins: [!env 'https://a.example']}",
                "members: [{id: !env node1, raft: 'a:1', http: 'a:2'}]"
            })
    void when_valueHasATag_then_itIsRefused(String yaml) throws IOException {
        String report = report("node_id: node1\n" + yaml);
        assertTrue(report.contains("line 2  a tag such as !env is not evaluated"), report);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth:",
                "auth: {}",
                "auth:\n  # root_token_file: /etc/trivet/root-token",
                "http: {tls: null}",
                "raft:\n  tls:"
            })
    void when_protectiveSectionIsEmpty_then_itIsRefused(String yaml) throws IOException {
        String report = report(yaml);
        assertTrue(report.endsWith(": is empty, so it protects nothing; fill it in, or remove it"), report);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "~", "None", "null", "false", "$FILE", "${FILE}"})
    void when_fileOnlyLooksLikeOne_then_itIsRefused(String text) throws IOException {
        for (String key : List.of("auth.root_token_file", "http.tls.client_ca", "raft.tls.ca", "audit.file")) {
            String report = report("node_id: a", key + "=" + text);
            assertTrue(report.contains("--set " + key + ": must be the path of a file or none"), report);
        }
    }

    @Test
    void when_allowedNamesAreBlank_then_theyAreRefused() throws IOException {
        String report = report("raft: {tls: {certificate: a, key: b, ca: c, allowed_names: ''}}");
        assertTrue(report.contains("raft.tls.allowed_names: must be"), report);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth: SECRET",
                "auth:\n  root_token:SECRET",
                "auth: {root_token:SECRET}",
                "auth: {root_token=SECRET}",
                "auth: {root_token: SECRET!}",
                "auth: {root_token: !SECRET }",
                "auth: {root_token: !!SECRET }",
                "auth: {root_token: *SECRET }",
                "auth: {root_token: [SECRET]}",
                "auth: {root_token: &same SECRET}\nnode_id: *same",
                "cluster_id: &same SECRET\nauth: {root_token: *same}",
                "root_token:SECRET",
                "http:\n  tls:\n    certificate: a\n    key: |\n      -----BEGIN KEY-----\n      SECRET\n"
            })
    void when_secretIsMisplaced_then_reportDoesNotRepeatIt(String yaml) throws IOException {
        String report = report(yaml.replace("SECRET", SECRET));
        assertFalse(report.contains(SECRET), report);
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth.root_token:SECRET", "auth.root_token SECRET==", "auth.root_token=SECRET!"})
    void when_overrideIsMistyped_then_reportDoesNotRepeatTheSecret(String override) throws IOException {
        String report = report("node_id: a", override.replace("SECRET", SECRET));
        assertFalse(report.contains(SECRET), report);
    }

    private NodeConfig load(String yaml) throws Exception {
        return ConfigLoader.load(file(yaml), List.of());
    }

    private String report(String yaml, String... overrides) throws IOException {
        Path file = file(yaml);
        return assertThrows(ConfigException.class, () -> ConfigLoader.load(file, List.of(overrides)))
                .getMessage();
    }

    private Path file(String yaml) throws IOException {
        return Files.writeString(folder.resolve("node.yaml"), yaml);
    }
}
