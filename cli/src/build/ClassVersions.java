import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;

/**
 * {@code java ClassVersions.java JAR}: raises the JAR's class files to the version of Java 8, and adds the stack maps that this needs.
 * Their code stays as it is. A JVM archives no class of Java 5, as picocli's are, nor one of ours that implements such an interface.
 */
void main(String[] arguments) throws IOException {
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
                FileTime time = Files.getLastModifiedTime(entry); // each build gives the same bytes
                Files.write(entry, classes.transformClass(model, raise));
                Files.setLastModifiedTime(entry, time);
            }
        }
    }
}
