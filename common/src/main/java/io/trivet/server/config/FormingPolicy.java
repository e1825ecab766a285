package io.trivet.server.config;

/** When nodes with empty data directories form a new cluster. They cannot know whether there was one before. */
public enum FormingPolicy {
    /** As soon as all members run. */
    BY_THEMSELVES,
    /** After {@code trivet init}. */
    ON_ORDER,
    NEVER;

    /** The values of {@code cluster.form}. On loopback, {@link ConfigLoader} does not make {@code auto} wait for an order. */
    static ValueType<FormingPolicy> type() {
        return new ValueType<>("auto, true or false", text -> {
            Boolean forms = ValueType.yesOrNo().parse(text);
            if (forms != null) {
                return forms ? BY_THEMSELVES : NEVER;
            }
            return text.strip().equalsIgnoreCase("auto") ? ON_ORDER : null;
        });
    }
}
