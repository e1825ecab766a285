package io.trivet.server.http.etcd.rpc;

import io.trivet.server.http.access.Rule;
import io.trivet.server.http.etcd.rpc.EtcdMethods.Signature;
import io.trivet.server.http.message.PartLimit;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the methods of a gRPC service have in common. Builds their signatures.
 *
 * @param name as in {@code etcdserverpb.KV}
 * @param gateway the prefix of their paths in the JSON gateway
 * @param rule what a token must allow
 * @param maxBytes the maximum size of a client's message
 * @param parts the limit for the lists in that message
 */
public record EtcdService(String name, String gateway, Rule rule, int maxBytes, PartLimit parts) {

    public EtcdService(String name, String gateway, Rule rule, int maxBytes) {
        this(name, gateway, rule, maxBytes, PartLimit.FEW);
    }

    /** The signature of a method that changes no data. It has no path if the gateway does not serve it. */
    public Signature read(String method, String... paths) {
        return signature(method, paths, false);
    }

    /** The signature of a method that may change data. */
    public Signature write(String method, String... paths) {
        return signature(method, paths, true);
    }

    private Signature signature(String method, String[] paths, boolean isWrite) {
        List<String> whole = Stream.of(paths).map(gateway::concat).toList();
        return new Signature(name + "/" + method, whole, rule, isWrite, maxBytes, parts);
    }

    public EtcdService with(Rule other) {
        return new EtcdService(name, gateway, other, maxBytes, parts);
    }

    public EtcdService withMaxBytes(int other) {
        return new EtcdService(name, gateway, rule, other, parts);
    }

    public EtcdService withParts(PartLimit other) {
        return new EtcdService(name, gateway, rule, maxBytes, other);
    }
}
