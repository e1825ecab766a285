package io.trivet.server.monitor;

import io.trivet.server.metrics.Selector;
import io.trivet.server.monitor.Quantity.Sample;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.tls.CertificateExpiry.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The time that is left until the first certificate of a listener expires.
 *
 * @param expiry the gauge that members of all releases report
 * @param byRole the same gauge by the certificate's role. A member reports one of these; before 0.9.0 it reports none, and means its leaf
 */
record CertificateLife(String listener, Measure expiry, Map<Role, Measure> byRole) {
    private static final Selector GAUGE = Selector.of("trivet.tls.certificate.expiry.timestamp.seconds");
    private static final List<CertificateLife> LISTENERS = List.of(of("http"), of("raft"));

    static final Quantity SECONDS = new Quantity(
            GAUGE.promql("") + " - time()",
            LISTENERS.stream()
                    .flatMap(life -> Stream.concat(Stream.of(life.expiry), life.byRole.values().stream()))
                    .toList(),
            (now, history) -> now.status().members().stream()
                    .flatMap(member -> LISTENERS.stream().map(life -> life.sample(now, member))));

    private static CertificateLife of(String listener) {
        Selector any = GAUGE.where("listener", listener);
        return new CertificateLife(
                listener,
                gauge(any),
                Stream.of(Role.values())
                        .collect(
                                Collectors.toMap(role -> role, role -> gauge(any.where("certificate", role.label())))));
    }

    private static Measure gauge(Selector selector) {
        return new Measure(Measure.Kind.GAUGE, selector, Duration.ZERO);
    }

    private Sample sample(Observation now, MemberView member) {
        MemberMetrics metrics = now.metrics(member);
        Role role = byRole.entrySet().stream()
                .filter(each -> !Double.isNaN(each.getValue().of(metrics, now.nanoTime())))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(Role.LEAF);
        return new Sample(
                Map.of(Quantity.MEMBER, member.member().id(), "listener", listener, "certificate", role.label()),
                expiry.of(metrics, now.nanoTime()) - now.time().getEpochSecond());
    }
}
