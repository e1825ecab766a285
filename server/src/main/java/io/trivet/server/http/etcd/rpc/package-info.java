/** The transport of etcd's API: gRPC messages or JSON, unary or streamed, with etcd's errors. */
@NullMarked
package io.trivet.server.http.etcd.rpc;

import org.jspecify.annotations.NullMarked;
