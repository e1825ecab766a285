/** The HTTP client of the tools and tests. Each call sends one request, and reports its exact outcome. */
@NullMarked
package io.trivet.torture.client;

import org.jspecify.annotations.NullMarked;
