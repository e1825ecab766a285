/** Sends requests to a cluster, through any node that responds. Internal to the client: it may change at any time. */
@NullMarked
package io.trivet.client.http;

import org.jspecify.annotations.NullMarked;
