/** {@code trivet takeover}: other members take over, after the loss of the quorum or as planned. */
@NullMarked
package io.trivet.server.cli.takeover;

import org.jspecify.annotations.NullMarked;
