/** Clients that write under nested quotas, and read the usage and the history of those records; and their check. */
@NullMarked
package io.trivet.torture.quota;

import org.jspecify.annotations.NullMarked;
