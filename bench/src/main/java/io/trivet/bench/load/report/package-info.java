/** Turns measurements into tables, drawings and result files. */
@NullMarked
package io.trivet.bench.load.report;

import org.jspecify.annotations.NullMarked;
