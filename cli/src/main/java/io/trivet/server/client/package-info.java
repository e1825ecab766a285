/** Additions to the Java client for the command-line tools: descriptions of member states, and errors with advice. */
@NullMarked
package io.trivet.server.client;

import org.jspecify.annotations.NullMarked;
