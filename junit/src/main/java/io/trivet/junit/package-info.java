/** A Trivet cluster inside the JVM of a test. Begin with {@link io.trivet.junit.TrivetExtension}. Not supported in production. */
@NullMarked
package io.trivet.junit;

import org.jspecify.annotations.NullMarked;
