package io.trivet.statemachine.cache;

/** Names a long value by the change that wrote it, as its row does. */
public record ValueRef(long revision, int ordinal, int length) {}
