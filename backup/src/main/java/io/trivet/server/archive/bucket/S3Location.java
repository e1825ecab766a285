package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A parsed {@code s3://BUCKET/PREFIX} URL.
 *
 * @param prefix empty, or ends with a slash
 */
public record S3Location(String bucket, String prefix) {
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    /**
     * Repeated slashes count as one. No message quotes a part that may contain credentials.
     *
     * @param path what follows the scheme
     */
    public static S3Location parse(String path) throws BucketException {
        List<String> parts = Pattern.compile("/")
                .splitAsStream(path)
                .filter(part -> !part.isEmpty())
                .toList();
        String problem;
        if (parts.isEmpty()) {
            problem = "names no bucket; write s3://BUCKET/PREFIX";
        } else if (path.contains("@") && parts.get(0).matches(".*[:@].*")) {
            problem = "has credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead";
        } else if (path.contains("?")) {
            problem = "has a query; use --s3-endpoint and --s3-region instead";
        } else if (parts.get(0).contains(":") || parts.get(0).endsWith(".amazonaws.com")) {
            problem = "names a server; write s3://BUCKET/PREFIX, and give the server with --s3-endpoint";
        } else if (!BUCKET.matcher(parts.get(0)).matches()) {
            problem = "has an invalid bucket name; it may have letters, digits, dots and hyphens";
        } else if (parts.get(0).endsWith("--x-s3")) {
            problem = "names a directory bucket, which does not list in order; use a general purpose bucket";
        } else if (parts.contains(".") || parts.contains("..")) {
            problem = "has . or .. in its prefix; write the prefix without them";
        } else {
            String prefix = String.join("/", parts.subList(1, parts.size()));
            return new S3Location(parts.get(0), prefix.isEmpty() ? "" : prefix + "/");
        }
        throw new BucketException(Kind.REFUSED, "the URL of the archive " + problem, null);
    }

    String key(String name) {
        return prefix + name;
    }

    String url(String name) {
        return name.isEmpty() ? toString() : "s3://" + bucket + "/" + key(name);
    }

    @Override
    public String toString() {
        return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
    }
}
