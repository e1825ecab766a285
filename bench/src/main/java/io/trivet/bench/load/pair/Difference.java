package io.trivet.bench.load.pair;

import java.util.Arrays;
import org.apache.commons.math3.distribution.TDistribution;
import org.apache.commons.math3.stat.StatUtils;

/**
 * One figure of two builds over several rounds. It is a paired t-test on logarithms: the machine's speed in a round cancels out.
 *
 * @param ours the geometric mean of the measured build
 * @param theirs the geometric mean of the other build
 * @param standardError of the logarithm of their ratio
 */
record Difference(double ours, double theirs, double standardError, int rounds) {
    /** The probability of a false finding. */
    private static final double ALPHA = 0.05;

    /** Takes a positive value for each round, of which there are at least two. */
    static Difference of(double[] ours, double[] theirs) {
        double[] logarithms = new double[ours.length];
        Arrays.setAll(logarithms, round -> Math.log(ours[round] / theirs[round]));
        return new Difference(
                StatUtils.geometricMean(ours),
                StatUtils.geometricMean(theirs),
                Math.sqrt(StatUtils.variance(logarithms) / ours.length),
                ours.length);
    }

    /** Returns the relative change: 0.1 if ours is a tenth higher. */
    double change() {
        return ours / theirs - 1;
    }

    /** The distance from the change to the farther end of its 95 % confidence interval. */
    double error() {
        return ours / theirs * Math.expm1(margin(ALPHA));
    }

    /** Returns the lower end of the change's 95 % confidence interval. */
    double minChange() {
        return ours / theirs * Math.exp(-margin(ALPHA)) - 1;
    }

    /** Whether the change is significant, given the number of figures that are tested (Bonferroni's correction). */
    boolean isSignificantAmong(int figures) {
        return Math.abs(Math.log(ours / theirs)) > margin(ALPHA / figures);
    }

    private double margin(double alpha) {
        return standardError * new TDistribution(rounds - 1).inverseCumulativeProbability(1 - alpha / 2);
    }
}
