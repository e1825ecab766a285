/**
 * The process: its exit, signals, logging, JVM properties, descriptors and arguments, and the programs that it runs for the user. Loggers
 * keep their released names.
 */
@NullMarked
package io.trivet.server.cli.process;

import org.jspecify.annotations.NullMarked;
