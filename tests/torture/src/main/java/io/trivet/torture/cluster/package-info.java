/** Real server processes on this machine, and the means to break them. */
@NullMarked
package io.trivet.torture.cluster;

import org.jspecify.annotations.NullMarked;
