/** A cluster loses its quorum, and the surviving nodes take over. Checks what may be lost, and what must not. */
@NullMarked
package io.trivet.torture.takeover;

import org.jspecify.annotations.NullMarked;
