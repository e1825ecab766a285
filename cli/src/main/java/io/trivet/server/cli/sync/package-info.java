/** Makes some members the voters of a running cluster, for {@code trivet member sync} and {@code trivet takeover --planned}. */
@NullMarked
package io.trivet.server.cli.sync;

import org.jspecify.annotations.NullMarked;
