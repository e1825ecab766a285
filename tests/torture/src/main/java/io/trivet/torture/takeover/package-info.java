/** A cluster loses its majority, and the nodes that are left take over: what may be lost, and what must not. */
@NullMarked
package io.trivet.torture.takeover;

import org.jspecify.annotations.NullMarked;
