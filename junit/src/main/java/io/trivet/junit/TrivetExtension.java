package io.trivet.junit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A {@link TrivetCluster} that JUnit starts and closes.
 *
 * <pre>
 * &#64;RegisterExtension
 * static TrivetExtension trivet = TrivetExtension.nodes(3);
 * </pre>
 *
 * <p>In a static field, the tests of a class share the cluster and its data. In a static field of a base class or an interface, all its
 * test classes do, and the cluster runs until the JVM exits. In an instance field, each test instance has a cluster of its own.
 *
 * <p>Before each test, stopped and killed nodes start again, and isolated nodes and broken links are healed. With parallel tests, a fault
 * lasts until the test that caused it has ended.
 */
public final class TrivetExtension
        implements TrivetCluster,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                TestInstancePreDestroyCallback {
    private final TrivetCluster cluster;
    private final Faults faults;

    /** The classes and tests in progress. Nested classes and subclasses share a static field. */
    private final Set<ExtensionContext> users = new HashSet<>();

    private TrivetExtension(TrivetCluster cluster) {
        this.cluster = cluster;
        this.faults = new Faults(cluster);
    }

    /** Describes a cluster of 1 to 9 nodes. It starts before the first test, or when it is first asked for a node or an endpoint. */
    public static TrivetExtension nodes(int count) {
        return new TrivetExtension(TrivetCluster.nodes(count));
    }

    @Override
    public List<TrivetNode> nodes() {
        return current().nodes().stream()
                .<TrivetNode>map(node -> new TrackedNode(node, faults))
                .toList();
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
        return new TrackedNode(current().leader(), faults);
    }

    @Override
    public TrivetLink link() {
        TrivetLink link = current().link();
        faults.add(link);
        return new TrackedLink(link, faults);
    }

    @Override
    public void heal() {
        cluster.heal();
    }

    @Override
    public void awaitReady() {
        current().awaitReady();
    }

    @Override
    public void close() {
        cluster.close();
        faults.forgetLinks();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (isInherited(context.getRequiredTestClass())) {
            // Spring keeps its context, with clients and watches, for the next subclass.
            enter(context.getRoot());
        }
        enter(context);
    }

    private boolean isInherited(Class<?> testClass) {
        return Stream.concat(Stream.ofNullable(testClass.getSuperclass()), Stream.of(testClass.getInterfaces()))
                .anyMatch(base -> AnnotationSupport.findAnnotatedFieldValues(base, RegisterExtension.class)
                        .contains(this));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
        faults.begin(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            if (faults.end(context)) {
                faults.healUnclaimed();
            }
        } finally {
            leave(context);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    /** Closes a cluster that the instance of a disabled test has started. JUnit calls no other callback for such a test. */
    @Override
    public void preDestroyTestInstance(ExtensionContext context) {
        closeIfUnused();
    }

    /** A constructor or a Spring context may need the cluster before the first callback, also after another class has closed it. */
    private synchronized TrivetCluster current() {
        return users.isEmpty() ? cluster.start() : cluster;
    }

    private synchronized void enter(ExtensionContext context) {
        users.add(context);
        faults.healUnclaimed();
    }

    private synchronized void leave(ExtensionContext context) {
        users.remove(context);
        closeIfUnused();
    }

    private synchronized void closeIfUnused() {
        if (users.isEmpty()) {
            close();
        }
    }
}
