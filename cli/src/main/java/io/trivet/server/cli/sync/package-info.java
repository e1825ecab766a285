/** {@code trivet member sync}: makes the members in a configuration the voters of a running cluster. */
@NullMarked
package io.trivet.server.cli.sync;

import org.jspecify.annotations.NullMarked;
