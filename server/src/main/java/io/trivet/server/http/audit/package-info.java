/** The audit log: who requested what from this node, and with which result. */
@NullMarked
package io.trivet.server.http.audit;

import org.jspecify.annotations.NullMarked;
