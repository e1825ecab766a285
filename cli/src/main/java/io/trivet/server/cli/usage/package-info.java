/** {@code bin/trivet usage}: what fills the store of a cluster or a backup. */
@NullMarked
package io.trivet.server.cli.usage;

import org.jspecify.annotations.NullMarked;
