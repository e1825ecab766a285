/** Describes a cluster for the commands: the states of its members, and errors with advice. */
@NullMarked
package io.trivet.server.cli.cluster;

import org.jspecify.annotations.NullMarked;
