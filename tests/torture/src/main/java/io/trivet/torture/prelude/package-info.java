/** What a cluster goes through before its faults begin: a restore, a takeover or a rolling upgrade. */
@NullMarked
package io.trivet.torture.prelude;

import org.jspecify.annotations.NullMarked;
