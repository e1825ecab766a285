/** The types of the calls for operators: status, tokens, usage, and the leases and locks of all clients. All are immutable. */
@NullMarked
package io.trivet.client.admin;

import org.jspecify.annotations.NullMarked;
