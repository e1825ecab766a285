package io.trivet.server.cli.options;

import picocli.CommandLine.Mixin;

/** A tool that sends requests to the nodes of a cluster. */
public abstract class ClusterCommand extends ToolCommand {
    @Mixin
    protected final Endpoints endpoints = new Endpoints();
}
