/** The requests of clients and their responses, and the check that they are possible with a single copy of the data. */
@NullMarked
package io.trivet.torture.history;

import org.jspecify.annotations.NullMarked;
