/** A cluster in one JVM, for tests and the training run. */
@NullMarked
package io.trivet.server.embed;

import org.jspecify.annotations.NullMarked;
