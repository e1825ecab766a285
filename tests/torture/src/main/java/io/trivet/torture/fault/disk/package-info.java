/** Faults of a node's disk and data. */
@NullMarked
package io.trivet.torture.fault.disk;

import org.jspecify.annotations.NullMarked;
