/** The calls that migrate data from etcd, and back to it. */
@NullMarked
package io.trivet.server.http.migration;

import org.jspecify.annotations.NullMarked;
