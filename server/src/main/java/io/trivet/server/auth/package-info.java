/**
 * Authentication and authorization: who sends a request, and what that caller may do. This package knows nothing of
 * HTTP.
 */
@NullMarked
package io.trivet.server.auth;

import org.jspecify.annotations.NullMarked;
