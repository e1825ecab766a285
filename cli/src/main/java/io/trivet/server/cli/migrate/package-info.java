/** The command line of {@code trivet migrate}. */
@NullMarked
package io.trivet.server.cli.migrate;

import org.jspecify.annotations.NullMarked;
