/** Ranges in another order than that of their keys. */
@NullMarked
package io.trivet.server.service.sort;

import org.jspecify.annotations.NullMarked;
