package io.trivet.junit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A {@link TrivetCluster} that JUnit starts and closes.
 *
 * <pre>
 * &#64;RegisterExtension
 * static TrivetExtension trivet = TrivetExtension.nodes(3);
 * </pre>
 *
 * <p>In a static field, the tests of a class share the cluster and its data. Stopped nodes start again before each test. In an instance
 * field, each test instance has a cluster of its own. In a static field of a base class, the cluster runs until the JVM exits.
 */
public final class TrivetExtension
        implements TrivetCluster, BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final TrivetCluster cluster;

    /** The classes and tests in progress. Nested classes and subclasses share a static field. */
    private final Set<ExtensionContext> users = new HashSet<>();

    private TrivetExtension(TrivetCluster cluster) {
        this.cluster = cluster;
    }

    /** See {@link TrivetCluster#nodes(int)}. */
    public static TrivetExtension nodes(int count) {
        return new TrivetExtension(TrivetCluster.nodes(count));
    }

    @Override
    public List<TrivetNode> nodes() {
        return current().nodes();
    }

    @Override
    public TrivetExtension set(String key, Object value) {
        cluster.set(key, value);
        return this;
    }

    @Override
    public TrivetExtension start() {
        cluster.start();
        return this;
    }

    @Override
    public TrivetNode leader() {
        return current().leader();
    }

    @Override
    public void awaitReady() {
        current().awaitReady();
    }

    @Override
    public void close() {
        cluster.close();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Class<?> base = context.getRequiredTestClass().getSuperclass();
        if (AnnotationSupport.findAnnotatedFieldValues(base, RegisterExtension.class)
                .contains(this)) {
            // Spring keeps its context, with clients and watches, for the next subclass.
            enter(context.getRoot());
        }
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    /** A constructor or a Spring context may need the cluster before the first callback, also after another class has closed it. */
    private synchronized TrivetCluster current() {
        return users.isEmpty() ? cluster.start() : cluster;
    }

    private synchronized void enter(ExtensionContext context) {
        boolean isTestRunning =
                users.stream().anyMatch(user -> user.getTestMethod().isPresent());
        users.add(context);
        if (!isTestRunning) { // a parallel one may need its node to stay down
            cluster.start();
        }
    }

    private synchronized void leave(ExtensionContext context) {
        users.remove(context);
        if (users.isEmpty()) {
            cluster.close();
        }
    }
}
