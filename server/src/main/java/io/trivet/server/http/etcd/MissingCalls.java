package io.trivet.server.http.etcd;

import io.trivet.server.http.access.Rule;
import io.trivet.server.http.etcd.rpc.EtcdMethod;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import java.util.Map;

/** The calls of etcd's API for which Trivet has its own command. They are refused with that command's name. */
final class MissingCalls {
    private static final String MEMBERS = "members are changed by trivet member";

    private static final Map<String, String> COMMANDS = Map.ofEntries(
            Map.entry("Cluster/MemberAdd", MEMBERS),
            Map.entry("Cluster/MemberRemove", MEMBERS),
            Map.entry("Cluster/MemberUpdate", MEMBERS),
            Map.entry("Cluster/MemberPromote", "members vote by themselves once they have caught up"),
            Map.entry("Maintenance/Hash", "trivet check compares the replicas"),
            Map.entry(
                    "Maintenance/Downgrade",
                    "to go back, install the old version one node at a time, before the level has risen"));

    private MissingCalls() {}

    static void addTo(EtcdMethods methods) {
        COMMANDS.forEach((name, command) ->
                methods.add(new EtcdMethod("/etcdserverpb." + name, Rule.OPEN, EtcdApi.REST, false, false, request -> {
                    throw new GrpcStatus(Code.UNIMPLEMENTED, "Trivet has no such call: " + command).exception();
                })));
    }
}
