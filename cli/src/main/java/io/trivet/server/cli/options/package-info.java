/**
 * Code that several commands share: their output, the endpoints to connect to, and the parsing of numbers and
 * durations.
 */
@NullMarked
package io.trivet.server.cli.options;

import org.jspecify.annotations.NullMarked;
