/** Finds what fills the store, within limits of time and concurrency. */
@NullMarked
package io.trivet.server.service.usage;

import org.jspecify.annotations.NullMarked;
