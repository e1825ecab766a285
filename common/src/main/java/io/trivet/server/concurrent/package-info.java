/** The clock, deadlines and named threads, which every package of the server needs. */
@NullMarked
package io.trivet.server.concurrent;

import org.jspecify.annotations.NullMarked;
