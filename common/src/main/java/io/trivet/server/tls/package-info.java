/** Certificates and private keys: reads them from PEM files, again when these change, and makes them for a cluster. */
@NullMarked
package io.trivet.server.tls;

import org.jspecify.annotations.NullMarked;
