package io.trivet.junit;

import java.nio.file.Path;

/** A node of a {@link TrivetExtension}, which records the test that breaks it. */
record TrackedNode(TrivetNode node, Faults faults) implements TrivetNode {
    @Override
    public void stop() {
        faults.claim(node);
        node.stop();
    }

    @Override
    public void kill() {
        faults.claim(node);
        node.kill();
    }

    @Override
    public void isolate() {
        faults.claim(node);
        node.isolate();
    }

    @Override
    public TrivetNode set(String key, Object value) {
        node.set(key, value);
        return this;
    }

    @Override
    public String id() {
        return node.id();
    }

    @Override
    public String endpoint() {
        return node.endpoint();
    }

    @Override
    public Path dataDirectory() {
        return node.dataDirectory();
    }

    @Override
    public Path configFile() {
        return node.configFile();
    }

    @Override
    public boolean isRunning() {
        return node.isRunning();
    }

    @Override
    public void start() {
        node.start();
    }

    @Override
    public boolean isIsolated() {
        return node.isIsolated();
    }

    @Override
    public void heal() {
        node.heal();
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
