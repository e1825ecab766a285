/** How an operation of a node can fail. All layers use these types, from the transport to the HTTP handlers. */
@NullMarked
package io.trivet.server.failure;

import org.jspecify.annotations.NullMarked;
