/**
 * Generates load, measures it and checks the responses. Each client makes one call at a time; all run on one event loop
 * thread. They use the {@link io.trivet.bench.load.generator.Connection}s of the system that is measured.
 */
@NullMarked
package io.trivet.bench.load.generator;

import org.jspecify.annotations.NullMarked;
