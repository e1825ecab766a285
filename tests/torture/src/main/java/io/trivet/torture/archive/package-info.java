/** Runs {@code trivet archive} beside a cluster, and checks what it has archived. */
@NullMarked
package io.trivet.torture.archive;

import org.jspecify.annotations.NullMarked;
