/** etcd's API, version 3, over gRPC and as JSON: a second interface to the same records. */
@NullMarked
package io.trivet.server.http.etcd;

import org.jspecify.annotations.NullMarked;
