/** What the calls for operators are about: the cluster, tokens, and the leases and locks of others. */
@NullMarked
package io.trivet.client.admin;

import org.jspecify.annotations.NullMarked;
