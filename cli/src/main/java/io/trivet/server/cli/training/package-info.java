/** The training run of the build: a JVM serves typical requests, and archives what it has learned for the nodes that start later. */
@NullMarked
package io.trivet.server.cli.training;

import org.jspecify.annotations.NullMarked;
