/** Converts etcd's file, records and accounts to and from Trivet's. Knows neither HTTP nor Raft. */
@NullMarked
package io.trivet.server.etcdfile;

import org.jspecify.annotations.NullMarked;
