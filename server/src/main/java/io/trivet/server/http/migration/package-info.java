/** The calls by which data comes from etcd, and goes back. */
@NullMarked
package io.trivet.server.http.migration;

import org.jspecify.annotations.NullMarked;
