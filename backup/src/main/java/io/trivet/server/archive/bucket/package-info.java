/** Where the objects of an archive are: a directory, or a bucket of S3. Knows nothing of their names and content. */
@NullMarked
package io.trivet.server.archive.bucket;

import org.jspecify.annotations.NullMarked;
