/**
 * Certificates and private keys: reads them from PEM files, reloads them when the files change, and issues them for a
 * cluster.
 */
@NullMarked
package io.trivet.server.tls;

import org.jspecify.annotations.NullMarked;
