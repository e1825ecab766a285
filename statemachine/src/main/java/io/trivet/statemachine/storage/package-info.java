/** The RocksDB layer: which rows exist, how they are encoded, and how they reach the disk. */
@NullMarked
package io.trivet.statemachine.storage;

import org.jspecify.annotations.NullMarked;
