package io.trivet.torture.it;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtField;
import javassist.Modifier;

/**
 * Finds the changes to the client's JAR with which a program stops compiling or linking. The records that describe a
 * cluster may gain components, because only the client creates them.
 */
final class ApiBreaks {
    /** Its Javadoc says that it may change at any time. */
    private static final String INTERNAL_PACKAGE = "io.trivet.client.http";

    /** The changelog names these removals. Empty this list at the next release. */
    private static final String REMOVED = "io.trivet.client.*TrivetClient#archiveTimeline();"
            + "io.trivet.client.*TrivetClient#reportArchive(java.lang.String,java.time.Duration,java.time.Duration)";

    private static final Pattern REPORTS = Pattern.compile("io\\.trivet\\.client\\.admin\\.(?!Permission$).*");

    private ApiBreaks() {}

    /** Returns a description of each class with such a change. The JARs' dependencies must be on the class path. */
    static List<String> between(Path oldJar, Path newJar) {
        Options options = Options.newDefault();
        options.setOldArchives(List.of(new JApiCmpArchive(oldJar.toFile(), "old")));
        options.setNewArchives(List.of(new JApiCmpArchive(newJar.toFile(), "new")));
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setOutputOnlyModifications(true);
        options.addExcludeFromArgument(Optional.of(INTERNAL_PACKAGE + ";" + REMOVED), false);
        JarArchiveComparator japicmp = new JarArchiveComparator(JarArchiveComparatorOptions.of(options));

        List<String> breaks = new ArrayList<>();
        for (JApiClass type : japicmp.compare(options.getOldArchives(), options.getNewArchives())) {
            Optional<List<String>> components = type.getOldClass().flatMap(ApiBreaks::components);
            if (components.isPresent()
                    && REPORTS.matcher(type.getFullyQualifiedName()).matches()) {
                type.getConstructors().clear();
                components = Optional.empty();
            }
            // japicmp also counts package-private members. The report removes those from the type.
            String report = new StdoutOutputGenerator(options, new ArrayList<>(List.of(type))).generate();
            if (!type.isBinaryCompatible() || !type.isSourceCompatible()) {
                breaks.add(report);
            } else if (components.isPresent()
                    && !components.equals(type.getNewClass().flatMap(ApiBreaks::components))) {
                // japicmp accepts this if the old constructor is kept.
                breaks.add(type.getFullyQualifiedName() + ": record patterns need exactly the components "
                        + components.get());
            }
        }
        return breaks;
    }

    /** Empty unless the type is a public record. Its instance fields are its components, in their order. */
    private static Optional<List<String>> components(CtClass type) {
        if (!Modifier.isPublic(type.getModifiers())
                || !Record.class.getName().equals(type.getClassFile2().getSuperclass())) {
            return Optional.empty();
        }
        return Optional.of(Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(CtField::getName)
                .toList());
    }
}
