/** Clients of both interfaces of etcd's API. */
@NullMarked
package io.trivet.bench.load.etcd;

import org.jspecify.annotations.NullMarked;
