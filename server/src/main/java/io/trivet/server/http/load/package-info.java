/** The sources of this node's load: slow requests, and the clients and prefixes with the most requests. */
@NullMarked
package io.trivet.server.http.load;

import org.jspecify.annotations.NullMarked;
