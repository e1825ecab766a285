package io.trivet.server.monitor;

import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Stream;

/**
 * A PromQL expression, and the function with which a node evaluates it itself. A comparison keeps the samples for which
 * it holds, as in PromQL.
 *
 * @param measures what it needs of the members' metrics
 */
record MetricExpression(
        String promql, List<Measure> measures, BiFunction<Observation, FigureHistory, Stream<Sample>> samples) {
    static final String MEMBER = "member";

    /** @param labels {@link #MEMBER} has the id of the node, unless the sample is about the whole cluster */
    record Sample(Map<String, String> labels, double value) {}

    /** One sample for each member. */
    static MetricExpression of(Measure measure) {
        MetricExpression each = ofMembers(
                measure.promql(), member -> true, (now, member) -> measure.of(now.metrics(member), now.nanoTime()));
        return each.needing(measure);
    }

    /** One sample for each member that matches. */
    static MetricExpression ofMembers(
            String promql, Predicate<MemberView> which, ToDoubleBiFunction<Observation, MemberView> value) {
        return new MetricExpression(
                promql,
                List.of(),
                (now, history) -> now.status().members().stream()
                        .filter(which)
                        .map(member ->
                                new Sample(Map.of(MEMBER, member.member().id()), value.applyAsDouble(now, member))));
    }

    /** One sample for the whole cluster. */
    static MetricExpression ofCluster(String promql, ToDoubleBiFunction<Observation, FigureHistory> value) {
        return new MetricExpression(
                promql,
                List.of(),
                (now, history) -> Stream.of(new Sample(Map.of(), value.applyAsDouble(now, history))));
    }

    MetricExpression needing(Measure... needed) {
        return new MetricExpression(promql, List.of(needed), samples);
    }

    MetricExpression above(Number limit) {
        return keep(promql + " > " + limit, value -> value > limit.doubleValue());
    }

    MetricExpression below(long limit) {
        return keep(promql + " < " + limit, value -> value < limit);
    }

    MetricExpression is(long wanted) {
        return keep(promql + " == " + wanted, value -> value == wanted);
    }

    MetricExpression isNot(long wanted) {
        return keep(promql + " != " + wanted, value -> value != wanted);
    }

    /** Keeps NaN too, which {@code unless} does in PromQL. */
    MetricExpression aboveOrUnknown(long limit) {
        return keep(
                ClusterPromql.perMember("count", promql + " unless " + promql + " <= " + limit),
                value -> value > limit || Double.isNaN(value));
    }

    /** Drops all samples while another expression has one. Both are cluster-wide. */
    MetricExpression unless(MetricExpression other) {
        return new MetricExpression(
                promql + " unless " + other.promql,
                Stream.concat(measures.stream(), other.measures.stream()).toList(),
                (now, history) -> other.samples.apply(now, history).findAny().isPresent()
                        ? Stream.empty()
                        : samples.apply(now, history));
    }

    private MetricExpression keep(String comparison, DoublePredicate holds) {
        return new MetricExpression(
                comparison,
                measures,
                (now, history) -> samples.apply(now, history).filter(sample -> holds.test(sample.value())));
    }
}
