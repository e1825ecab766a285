import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;

/** The Apache License asks for a notice of changes. A package copies it to its licences. */
private static final String NOTICE = """
        The Trivet authors have changed the class files of this JAR: they have the version of Java 8, and stack maps.
        Their code is unchanged. The original JAR is on Maven Central.
        """;

/**
 * {@code java ClassVersions.java JAR}: raises the JAR's class files to the version of Java 8, and adds the stack maps that this needs.
 * Their code stays as it is. A JVM archives no class of Java 5, as picocli's are, nor one of ours that implements such an interface.
 */
void main(String[] arguments) throws IOException {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC")); // a JAR's times have no zone, and each build must give the same bytes
    Path jar = Path.of(arguments[0]);
    ClassFileVersion version = ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);
    ClassTransform raise = ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen((builder, element) -> builder.with(element instanceof ClassFileVersion ? version : element));
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()});
            FileSystem zip = FileSystems.newFileSystem(jar); // replaces the JAR when it is closed, if it has changed
            Stream<Path> entries = Files.walk(zip.getPath("/"))) {
        ClassFile classes =
                ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofClassLoading(loader)));
        for (Path entry : entries.filter(each -> each.toString().endsWith(".class")).sorted().toList()) {
            var model = classes.parse(entry);
            if (model.majorVersion() < version.majorVersion()) {
                write(entry, classes.transformClass(model, raise), Files.getLastModifiedTime(entry));
            }
        }
        Path notice = zip.getPath("META-INF/NOTICE-trivet");
        if (Files.notExists(notice)) {
            write(notice, NOTICE.getBytes(StandardCharsets.UTF_8), Files.getLastModifiedTime(notice.getParent()));
        }
    }
}

private static void write(Path entry, byte[] content, FileTime time) throws IOException {
    Files.write(entry, content);
    Files.getFileAttributeView(entry, BasicFileAttributeView.class).setTimes(time, time, time);
}
