/**
 * The entry point of {@code ./sluice bench}. The benchmarks are in one package for each subject. They build on {@code
 * measure}, {@code machine}, {@code nodes}, {@code load}, {@code drivers} and {@code brokers}.
 */
@NullMarked
package io.sluice.benchmark;

import org.jspecify.annotations.NullMarked;
