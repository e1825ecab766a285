/** A store of many large objects, with the calls of Kubernetes: {@code bin/bench large}. */
@NullMarked
package io.trivet.bench.load.large;

import org.jspecify.annotations.NullMarked;
