package io.trivet.server.migrate;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Looks for keys of etcd's v2 API. They are a store of their own, which the v3 API does not show. Stateless. */
final class V2Keys {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String WAY_ON =
            ", which a migration does not copy. Move their programs to the v3 API and delete them, or leave them behind with --skip-v2";

    private V2Keys() {}

    /**
     * Fails if a member serves the v2 API and has keys in it, or does not show them.
     *
     * @param member has responded to gRPC
     * @param tls null for the JVM's default
     */
    static void requireNone(URI member, @Nullable SSLContext tls) throws CallException {
        String found;
        try {
            HttpURLConnection call =
                    (HttpURLConnection) member.resolve("/v2/keys/").toURL().openConnection();
            try {
                found = find(call, tls);
            } finally {
                call.disconnect();
            }
        } catch (IOException e) {
            return; // a port for gRPC alone, such as a proxy's, has no v2 API
        }
        if (found != null) {
            throw CallException.refused(found + WAY_ON);
        }
    }

    /** Describes the keys; null if there are none. */
    private static @Nullable String find(HttpURLConnection call, @Nullable SSLContext tls) throws IOException {
        if (tls != null && call instanceof HttpsURLConnection encrypted) {
            encrypted.setSSLSocketFactory(tls.getSocketFactory());
        }
        call.setInstanceFollowRedirects(false);
        call.setConnectTimeout((int) Connection.TIMEOUT.toMillis());
        call.setReadTimeout((int) Connection.TIMEOUT.toMillis());
        int status = call.getResponseCode();
        if (call.getHeaderField("X-Etcd-Cluster-Id") == null) { // only the v2 API sends it
            return null;
        } else if (status != HttpURLConnection.HTTP_OK) {
            return "etcd's v2 API responds with " + status + ", and may have keys";
        }
        try (JsonParser root = JSON.createParser(call.getInputStream())) {
            while (root.nextToken() != null) {
                if ("key".equals(root.currentName())) { // the root directory has none
                    return "etcd has keys of the v2 API, such as " + Text.line(root.nextTextValue());
                }
            }
            return null;
        }
    }
}
