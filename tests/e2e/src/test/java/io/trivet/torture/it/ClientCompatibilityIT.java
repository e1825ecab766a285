package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program that uses the last release's Java client compiles and links with today's. */
@Tag("gate:api")
class ClientCompatibilityIT {
    @TempDir
    private Path directory;

    @Test
    void when_theClientIsComparedWithTheLastRelease_then_nothingBreaks() throws IOException {
        assertEquals(List.of(), ApiBreaks.between(client(Release.LAST.build()), client(ProjectRoot.find())));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        record A(int x) {}                     | record A(int x, int y) { public A(int x) { this(x, 0); } } | record patterns
        record A(int x, int y) {}              | record A(int y, int x) {}                                  | record patterns
        interface A { record B() {} }          | interface A { record B(int x) { public B() { this(0); } } } | A$B: record patterns
        class A { public void m() {} }         | class A {}                                                 | REMOVED METHOD
        class A { public void m() {} }         | class A { void m() {} }                                    | MODIFIED METHOD
        class A { public A(int x) {} }         | class A { A(int x) {} }                                    | MODIFIED CONSTRUCTOR
        class A { public void m() {} }         | class A { public void m() throws Exception {} }            | NEW EXCEPTION
        interface A {}                         | interface A { void m(); }                                  | NEW METHOD
        class A { public static class B {} }   | class A {}                                                 | REMOVED CLASS
        """)
    void when_aChangeBreaksPrograms_then_itIsFound(String before, String after, String finding) throws IOException {
        String breaks = ApiBreaks.between(jar(before), jar(after)).toString();
        assertTrue(breaks.contains(finding), breaks);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        record A(int x) {}        | record A(int x) { static int y; public void m() {} }
        class A { record B() {} } | class A { record B(int x) {} }
        class A { void m() {} }   | class A { public record B() {} }
        class A { A(int x) {} }   | class A { A(long x) {} }
        """)
    void when_aChangeOnlyAddsOrIsHidden_then_itIsAccepted(String before, String after) throws IOException {
        assertEquals(List.of(), ApiBreaks.between(jar(before), jar(after)));
    }

    @Test
    void when_aRecordDescribesTheCluster_then_itMayGainComponents_butLoseNone() throws IOException {
        Path one = jar("io.trivet.client.admin", "record A(int x) {}");
        Path two = jar("io.trivet.client.admin", "record A(int x, int y) {}");
        assertEquals(List.of(), ApiBreaks.between(one, two));
        assertTrue(ApiBreaks.between(two, one).toString().contains("REMOVED METHOD"));
    }

    /** The JAR that the build uses. Its directory may also have those of earlier versions. */
    private static Path client(ProjectRoot build) throws IOException {
        Path lib = build.directory().resolve("cli/target/lib");
        try (JarFile main = new JarFile(lib.resolve("trivet.jar").toFile())) {
            String classPath = main.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            return Stream.of(classPath.split(" ", -1))
                    .filter(name -> name.startsWith("trivet-client-"))
                    .map(lib::resolve)
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Path jar(String type) throws IOException {
        return jar("io.trivet.client", type);
    }

    private Path jar(String inPackage, String type) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        Path source = Files.writeString(directory.resolve("A.java"), "package " + inPackage + "; public " + type);
        Path jar = Path.of(classes + ".jar");
        run("javac", "-proc:none", "--release", "17", "-d", classes.toString(), source.toString());
        run("jar", "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments));
    }
}
