/** {@code trivet takeover}: other members take over, after the loss of the majority or as planned. */
@NullMarked
package io.trivet.server.cli.takeover;

import org.jspecify.annotations.NullMarked;
