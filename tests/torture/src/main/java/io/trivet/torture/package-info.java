/** {@code bin/torture}: breaks a real cluster under load and checks all of its responses. */
@NullMarked
package io.trivet.torture;

import org.jspecify.annotations.NullMarked;
