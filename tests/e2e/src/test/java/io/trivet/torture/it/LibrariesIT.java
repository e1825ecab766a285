package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.junit.TrivetCluster;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Projects outside the checkout get the libraries from Maven, as the manual says. */
@Tag("release:api")
class LibrariesIT {
    private static final Path ROOT = ProjectRoot.find().directory();

    @TempDir
    private Path directory;

    /** No other build sees what is built or installed here. Other libraries are linked to. */
    @BeforeEach
    void copyCheckoutAndLocalRepository() {
        shell("""
                mkdir -p checkout local/io
                (cd "$ROOT" && git ls-files -z --cached --others --exclude-standard | tar -c --null -T -) | tar -x -C checkout
                find ~/.m2/repository/* -maxdepth 0 ! -name io -exec ln -s {} local/ ';'
                find ~/.m2/repository/io/* -maxdepth 0 ! -name trivet -exec ln -s {} local/io/ ';'
                """);
    }

    @Test
    void when_theClientIsInstalled_then_aProgramUsesIt() throws Exception {
        shell("cd checkout; " + block("java.md", "sh"));
        Files.writeString(directory.resolve("Hello.java"), block("java.md", "java"));
        Files.writeString(directory.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>com.example</groupId>
                  <artifactId>hello</artifactId>
                  <version>1</version>
                  <dependencies>%s</dependencies>
                </project>
                """.formatted(block("java.md", "xml")));
        shell(
                "mvn org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile=classpath");

        try (TrivetCluster trivet = TrivetCluster.nodes(1)) {
            assertEquals("hello\n", shell("java -cp \"$(cat classpath)\" Hello.java " + trivet.endpoints()[0]));
        }
    }

    /** With the JDK on the path, and with that of this build. */
    @Test
    void when_theLibrariesAreDeployed_then_aSpringServiceIsTestedWithThem() throws Exception {
        String repository = directory.resolve("deployed").toUri().toString();
        shell(
                "cp -r checkout/junit/src/it shop; cd checkout; mvn deploy -Dmaven.test.skip -Dmaven.install.skip -pl client,junit -am"
                        + " -DaltDeploymentRepository=local::" + repository);
        shell("ls deployed/io/trivet/trivet-{client,junit,server}/*/*-{sources,javadoc}.jar");
        Path pom = directory.resolve("shop/pom.xml");
        String dependencies = block("java.md", "xml") + block("junit.md", "xml");
        Files.writeString(pom, Files.readString(pom).replace("<!-- trivet-client and trivet-junit -->", dependencies));
        Files.writeString(directory.resolve("shop/src/test/java/FailoverTest.java"), block("junit.md", "java"));

        for (String java : List.of("$(command -v java)", System.getProperty("java.home") + "/bin/java")) {
            String output = shell("cd shop; mkdir -p tmp; mvn test -DargLine=-Djava.io.tmpdir=$PWD/tmp -Djvm=\"" + java
                    + "\" -Dtrivet.repository=" + repository + " 2>&1");
            assertTrue(output.contains("Tests run: 8, Failures: 0, Errors: 0, Skipped: 0"), output);
            Poll.until(
                    "no temporary files",
                    () -> shell("find shop/tmp -maxdepth 1 -name 'trivet*'").isEmpty());
            assertTrue(output.contains("Started ShopTest"), "Spring's log is silent: " + output);
            assertFalse(output.contains("alipay") || output.contains("XNIO") || output.contains("SLF4J"), output);
        }
    }

    private static String block(String page, String language) throws IOException {
        return Files.readString(ROOT.resolve("docs/" + page))
                .split("```" + language + "\n", 2)[1]
                .split("```", 2)[0];
    }

    private String shell(String script) {
        Map<String, String> environment = Map.of(
                "ROOT",
                ROOT.toString(),
                "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + directory.resolve("local"));
        List<String> command = List.of("bash", "-ec", "cd \"$0\"; " + script, directory.toString());
        return Tool.run(Duration.ofMinutes(15), environment, command).checked().output();
    }
}
