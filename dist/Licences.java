import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Copies the licences that libraries bring in their JARs, each library's to a folder of its own. Run from its source by
 * {@code dist/package}, as one process for all of them: {@code java Licences.java LICENCES LIBRARIES...}.
 */
final class Licences {
    private static final Pattern LICENCE =
            Pattern.compile("(.*/)?([^/]*(licen[sc]e|notice)[^/]*|AL2\\.0|LGPL2\\.1)", Pattern.CASE_INSENSITIVE);

    private Licences() {}

    public static void main(String[] arguments) throws IOException {
        for (String directory : List.of(arguments).subList(1, arguments.length)) {
            try (DirectoryStream<Path> libraries = Files.newDirectoryStream(Path.of(directory), "*.jar")) {
                for (Path library : libraries) {
                    String name = library.getFileName().toString().replaceAll("\\.jar$", "");
                    copy(library, Path.of(arguments[0], name));
                }
            }
        }
    }

    private static void copy(Path library, Path folder) throws IOException {
        try (ZipFile jar = new ZipFile(library.toFile())) {
            List<? extends ZipEntry> licences = jar.stream()
                    .filter(entry -> !entry.isDirectory() && !entry.getName().endsWith(".class"))
                    .filter(entry -> LICENCE.matcher(entry.getName()).matches())
                    .toList();
            for (ZipEntry licence : licences) {
                Files.createDirectories(folder);
                Path file = folder.resolve(Path.of(licence.getName()).getFileName());
                try (InputStream content = jar.getInputStream(licence)) {
                    Files.copy(content, file, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
