package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.S3Failures.Action;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Streams an object. When the connection breaks, it resumes with a range request for the same version of the object.
 * Not thread-safe.
 */
final class S3Download extends InputStream {
    private final S3Client client;
    private final S3Failures failures;
    private final String name;
    private final S3Retries retries;
    private final GetObjectResponse first;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;
    private boolean isClosed;

    S3Download(S3Client client, S3Failures failures, String name, S3Retries retries) {
        this.client = client;
        this.failures = failures;
        this.name = name;
        this.retries = retries;
        this.body = send(request());
        this.first = body.response();
    }

    private GetObjectRequest.Builder request() {
        S3Location location = failures.location();
        return GetObjectRequest.builder().bucket(location.bucket()).key(location.key(name));
    }

    private ResponseInputStream<GetObjectResponse> send(GetObjectRequest.Builder request) {
        return client.getObject(request.build(), ResponseTransformer.toInputStream(Duration.ZERO)); // no read deadline
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (isClosed) {
            throw failures.of(Action.READ, name, new IOException("the stream is closed"));
        }
        try {
            return readBody(bytes, offset, length);
        } catch (IOException | RuntimeException e) { // not only in outages: servers disconnect slow readers
            return retries.call(Action.READ, name, () -> resume(bytes, offset, length));
        }
    }

    private int readBody(byte[] bytes, int offset, int length) throws IOException {
        int count = body.read(bytes, offset, length); // fails if the response ends early
        position += Math.max(count, 0);
        return count;
    }

    private int resume(byte[] bytes, int offset, int length) throws IOException {
        close(); // stays closed until the new body is at the position
        body = send(request().range("bytes=" + position + "-").ifMatch(first.eTag()));
        String range = body.response().contentRange();
        if (range == null) { // a proxy has ignored the range
            body.skipNBytes(position);
        } else if (!range.startsWith("bytes " + position + "-")) {
            throw new IOException("the response has another range");
        }
        isClosed = false;
        return readBody(bytes, offset, length);
    }

    @Override
    public void close() {
        isClosed = true;
        body.abort();
    }
}
