package io.trivet.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the server from the JARs inside this one, once for each JVM. It shares only the JDK and this package with the host, so neither
 * sees the other's libraries or logging.
 */
final class ServerLoader extends URLClassLoader {
    private static final String API = "io.trivet.junit.";
    private static final String INTERNAL = API + "internal.";
    private static @Nullable ServerLoader instance;

    static {
        registerAsParallelCapable();
    }

    private ServerLoader(URL[] jars) {
        super("trivet", jars, ClassLoader.getPlatformClassLoader());
    }

    static synchronized ServerLoader get() {
        if (instance == null) {
            try {
                instance = new ServerLoader(unpack());
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot unpack Trivet into " + System.getProperty("java.io.tmpdir") + ": " + e, e);
            }
        }
        return instance;
    }

    /** Copies the JARs to a temporary directory, as the JDK cannot read a JAR inside a JAR. */
    private static URL[] unpack() throws IOException {
        Path directory = Files.createTempDirectory("trivet-lib");
        directory.toFile().deleteOnExit();
        List<URL> jars = new ArrayList<>();
        for (String name : new String(read("server/classpath"), StandardCharsets.UTF_8).split(":", -1)) {
            Path jar = directory.resolve(Path.of(name).getFileName());
            jar.toFile().deleteOnExit();
            try (InputStream bytes = open(name)) {
                Files.copy(bytes, jar);
            }
            jars.add(jar.toUri().toURL());
        }
        return jars.toArray(URL[]::new);
    }

    private static InputStream open(String resource) throws IOException {
        InputStream bytes = ServerLoader.class.getResourceAsStream(resource);
        if (bytes == null) {
            throw new NoSuchFileException(resource, null, "trivet-junit is incomplete");
        }
        return bytes;
    }

    private static byte[] read(String resource) throws IOException {
        try (InputStream bytes = open(resource)) {
            return bytes.readAllBytes();
        }
    }

    TrivetCluster newCluster(int nodes) {
        try {
            return loadClass(INTERNAL + "TemporaryCluster")
                    .asSubclass(TrivetCluster.class)
                    .getConstructor(int.class)
                    .newInstance(nodes);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load Trivet", e);
        }
    }

    /** Hides {@code sun.misc.Signal}. Without that class, JRaft leaves SIGUSR2 to the JVM. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.equals("sun.misc.Signal")) {
            throw new ClassNotFoundException(name);
        }
        return super.loadClass(name, resolve);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (!name.startsWith(INTERNAL)) {
            return name.startsWith(API) ? ServerLoader.class.getClassLoader().loadClass(name) : super.findClass(name);
        }
        try {
            byte[] code = read("/" + name.replace('.', '/') + ".class");
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** The service files that choose the server's logging lie where the host does not find them. */
    @Override
    public Enumeration<URL> findResources(String name) throws IOException {
        URL own = name.startsWith("META-INF/services/") ? ServerLoader.class.getResource("server/" + name) : null;
        return own == null ? super.findResources(name) : Collections.enumeration(List.of(own));
    }
}
