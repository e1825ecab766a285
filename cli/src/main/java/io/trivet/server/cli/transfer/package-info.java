/** Commands that move records to and from files: {@code bin/trivet export} and {@code bin/trivet import}. */
@NullMarked
package io.trivet.server.cli.transfer;

import org.jspecify.annotations.NullMarked;
