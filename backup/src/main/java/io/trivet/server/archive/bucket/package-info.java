/** Stores the objects of an archive in a directory or an S3 bucket. Knows nothing about their names and content. */
@NullMarked
package io.trivet.server.archive.bucket;

import org.jspecify.annotations.NullMarked;
