/** {@code trivet archive} and its subcommands. */
@NullMarked
package io.trivet.server.cli.archive;

import org.jspecify.annotations.NullMarked;
