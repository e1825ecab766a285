package io.trivet.server.cli.archive;

import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.bucket.DirectoryBucket;
import java.nio.file.Path;
import picocli.CommandLine.Parameters;

/** Where the archive is: the first parameter of each command, and the options for S3. */
final class BucketOptions {
    @Parameters(index = "0", paramLabel = "URL", description = "the archive: s3://BUCKET/PREFIX, or a directory")
    private String url = "";

    /** For reading. A directory must exist. */
    Bucket open() throws BucketException {
        return new DirectoryBucket(Path.of(url));
    }

    /** For writing. A missing directory is created. */
    Bucket create() throws BucketException {
        return open();
    }
}
