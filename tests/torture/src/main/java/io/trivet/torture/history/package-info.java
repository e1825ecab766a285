/** The requests of clients and their answers, and the check that they are possible with a single copy of the data. */
@NullMarked
package io.trivet.torture.history;

import org.jspecify.annotations.NullMarked;
