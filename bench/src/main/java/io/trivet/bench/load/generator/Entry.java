package io.trivet.bench.load.generator;

/** A key and its value. */
public record Entry(byte[] key, byte[] value) {}
