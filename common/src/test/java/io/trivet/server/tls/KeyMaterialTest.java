package io.trivet.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files in resources/tls are as openssl writes them. */
class KeyMaterialTest {
    private static final Path FILES = Path.of("src/test/resources/tls");

    @TempDir
    Path folder;

    private static Path file(String name) {
        return FILES.resolve(name);
    }

    @ParameterizedTest
    @CsvSource({
        "rsa.crt, rsa-pkcs1.key",
        "rsa.crt, rsa-pkcs8.key",
        "ec.crt, ec-sec1.key",
        "ec.crt, ec-pkcs8.key",
        "ec384.crt, ec384-sec1.key"
    })
    void when_keyIsOfAnyForm_then_itIsUsed(String certificate, String key) throws Exception {
        KeyMaterial.read(file(certificate), file(key), file("ca.crt")).context();
    }

    @ParameterizedTest
    @Tag("gate")
    @CsvSource({"UTF-8, \uFEFF", "UTF-16LE, \uFEFF", "UTF-16BE, \uFEFF", "ISO-8859-1, é"})
    void when_fileWasEditedElsewhere_then_itMeansTheSame(Charset charset, String beginning) throws Exception {
        for (String name : List.of("ec.crt", "ec-sec1.key")) {
            String text = beginning + "Bag Attributes: a-b -----\n\n" + Files.readString(file(name)) + "\n- the end -";
            Files.write(folder.resolve(name), text.replace("\n", "\r\n").getBytes(charset));
        }
        KeyMaterial.read(folder.resolve("ec.crt"), folder.resolve("ec-sec1.key"), null)
                .context();
    }

    @Test
    void when_everythingIsInOneFileInAnyOrder_then_itIsUsed() throws Exception {
        List<X509Certificate> chain = PemFile.read(file("ec.crt")).certificates();
        Path all = folder.resolve("all.pem");
        PemWriter.writeCertificates(all, List.of(chain.get(1)));
        String intermediate = Files.readString(all);
        Files.writeString(all, intermediate + Files.readString(file("ec-sec1.key")) + Files.readString(file("ec.crt")));
        KeyMaterial material = KeyMaterial.read(all, all, null);
        material.context();
        assertEquals(chain.get(0), material.ownCertificate());
    }

    @Test
    void when_fileCannotBeUsed_then_messageNamesItAndWhy() throws Exception {
        Path cut = folder.resolve("cut.pem");
        Files.writeString(cut, Files.readString(file("rsa-pkcs1.key")).substring(0, 400));
        Path empty = Files.createFile(folder.resolve("empty.pem"));
        Path der = Files.write(
                folder.resolve("der.crt"),
                PemFile.read(file("ec.crt")).certificates().get(0).getEncoded());

        assertProblem(
                "{encrypted-pkcs8.key} has an encrypted key, which a node cannot open",
                "rsa.crt",
                "encrypted-pkcs8.key");
        assertProblem(
                "{encrypted-pkcs1.key} has an encrypted key, which a node cannot open",
                "rsa.crt",
                "encrypted-pkcs1.key");
        assertProblem(
                "the key in {ec-pkcs8.key} is not that of the certificate in {rsa.crt}", "rsa.crt", "ec-pkcs8.key");
        assertProblem(
                "the key in {rsa-pkcs8.key} is not that of the certificate in {ec.crt}", "ec.crt", "rsa-pkcs8.key");
        assertProblem("{rsa.crt} has no private key", "rsa.crt", "rsa.crt");
        assertProblem("{rsa-pkcs8.key} has no certificate", "rsa-pkcs8.key", "rsa-pkcs8.key");
        assertProblem("there is no file {none}", "rsa.crt", "none");
        assertProblem(cut + " is truncated or corrupt", "rsa.crt", cut.toString());
        assertProblem(empty + " has no private key, it is empty", "rsa.crt", empty.toString());
        assertProblem(der + " has no certificate, it is not a PEM file", der.toString(), "rsa-pkcs8.key");
    }

    private static void assertProblem(String expected, String certificate, String key) {
        TlsException problem = assertThrows(
                TlsException.class,
                () -> KeyMaterial.read(FILES.resolve(certificate), FILES.resolve(key), null)
                        .context());
        String message = String.valueOf(problem.getMessage()).replaceAll("; write it anew with.*", "");
        assertEquals(expected.replace("{", FILES + "/").replace("}", ""), message);
    }

    @Test
    void when_materialIsLogged_then_keyIsNotInIt() throws Exception {
        KeyMaterial material = KeyMaterial.read(file("ec.crt"), file("ec-sec1.key"), null);
        assertFalse(material.toString().contains("BEGIN"));
    }

    @Test
    void when_authorityIsWrittenAndRead_then_itIssuesWhatOthersAccept() throws Exception {
        CertificateAuthority made = CertificateAuthority.create("an authority", Duration.ofDays(10));
        made.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        CertificateAuthority read = CertificateAuthority.read(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        X509Certificate issued = read.issue(
                        "node1", List.of("node1.example.org", "10.0.0.1", "::1"), Duration.ofDays(5))
                .certificate();
        issued.verify(made.own().certificate().getPublicKey());
        assertEquals(3, issued.getSubjectAlternativeNames().size());
        assertEquals("rw-------", permissions(folder.resolve("ca.key")));
        assertEquals("-----BEGIN PRIVATE KEY-----", firstLine(folder.resolve("ca.key")));
    }

    private static String permissions(Path file) throws Exception {
        return java.nio.file.attribute.PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static String firstLine(Path file) throws Exception {
        return Files.readAllLines(file, StandardCharsets.US_ASCII).get(0);
    }
}
