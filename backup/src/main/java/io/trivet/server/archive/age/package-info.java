/** Encrypts and decrypts streams in the age format, with X25519 keys. */
@NullMarked
package io.trivet.server.archive.age;

import org.jspecify.annotations.NullMarked;
