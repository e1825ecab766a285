/** Faults of the links between nodes. */
@NullMarked
package io.trivet.torture.fault.network;

import org.jspecify.annotations.NullMarked;
