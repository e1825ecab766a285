/** The command line, {@code bin/trivet}, and its commands. When a command fails, it says why in one sentence. */
@NullMarked
package io.trivet.server.cli;

import org.jspecify.annotations.NullMarked;
