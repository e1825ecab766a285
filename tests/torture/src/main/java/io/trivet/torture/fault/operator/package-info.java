/** What an operator does to a healthy cluster: member changes, and restarts while nothing is written. */
@NullMarked
package io.trivet.torture.fault.operator;

import org.jspecify.annotations.NullMarked;
