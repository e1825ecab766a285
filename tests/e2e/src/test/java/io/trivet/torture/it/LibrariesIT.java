package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The section Install of docs/java.md: a program outside of the checkout gets the client from Maven, and uses it. */
@Tag("release:api")
class ClientInstallIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @Test
    void when_theClientIsInstalled_then_aProgramElsewhereUsesIt(@TempDir Path folder) throws Exception {
        Path project = ProjectRoot.find().folder();
        String manual = Files.readString(project.resolve("docs/java.md"));
        Path checkout = checkout(project, folder.resolve("checkout"));
        Path repository = repository(folder.resolve("repository"));
        String install = block("sh", manual).strip();
        maven(
                repository,
                checkout.resolve("pom.xml"),
                install.substring("mvn ".length()).split(" "));

        Path program = Files.createDirectories(folder.resolve("program"));
        Path source = Files.writeString(program.resolve("Hello.java"), block("java", manual));
        Path pom = Files.writeString(program.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>com.example</groupId>
                  <artifactId>hello</artifactId>
                  <version>1</version>
                  <dependencies>%s</dependencies>
                </project>
                """.formatted(block("xml", manual)));
        Path classPath = program.resolve("classpath");
        maven(
                repository,
                pom,
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=" + classPath);
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("client-install", 1))) {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    Clusters.QUICK_JVM,
                    "-cp",
                    Files.readString(classPath).strip(),
                    source.toString()));
            cluster.nodes().forEach(node -> command.add(node.http().toString()));
            assertEquals("hello\n", Tool.run(LIMIT, Map.of(), command).checked().output());
        }
    }

    private static String block(String language, String manual) {
        Matcher block =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(manual);
        if (!block.find()) {
            throw new IllegalStateException("docs/java.md has no block of " + language);
        }
        return block.group(1);
    }

    private static void maven(Path repository, Path pom, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("mvn", "--batch-mode", "--quiet", "-Dmaven.repo.local=" + repository, "-f", pom.toString()));
        command.addAll(List.of(arguments));
        Tool.run(LIMIT, Clusters.QUICK_MAVEN, command).checked();
    }

    /** What is needed of one, so that nobody else's build is in the way. */
    private static Path checkout(Path project, Path folder) throws IOException {
        copy(project.resolve(".mvn"), folder.resolve(".mvn"));
        copy(project.resolve("client/src/main"), folder.resolve("client/src/main"));
        try (Stream<Path> modules = Stream.concat(Files.list(project), Files.list(project.resolve("tests")))) {
            for (Path module : modules.toList()) {
                Path pom = module.resolve("pom.xml");
                if (Files.exists(pom)) {
                    Files.createDirectories(folder.resolve(project.relativize(module)));
                    Files.copy(pom, folder.resolve(project.relativize(pom)));
                }
            }
        }
        Files.copy(project.resolve("pom.xml"), folder.resolve("pom.xml"));
        return folder;
    }

    /**
     * Has what this machine's has: links to the same files. What is installed here is seen by no other build. One that runs meanwhile may
     * delete a file that it had for a moment.
     */
    private static Path repository(Path folder) throws IOException {
        Path users = Path.of(System.getProperty("user.home"), ".m2", "repository");
        Files.walkFileTree(users, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path from, BasicFileAttributes attributes) throws IOException {
                if (from.equals(users.resolve("io/trivet"))) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                Files.createDirectories(folder.resolve(users.relativize(from)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                try {
                    link(folder.resolve(users.relativize(file)), file);
                } catch (NoSuchFileException e) {
                    return visitFileFailed(file, e);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
        return folder;
    }

    private static void link(Path copy, Path original) throws IOException {
        try {
            Files.createLink(copy, original);
        } catch (IOException e) { // they are on different disks
            Files.copy(original, copy);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Path target = to.resolve(from.relativize(path));
                Files.createDirectories(target.getParent());
                Files.copy(path, target);
            }
        }
    }
}
