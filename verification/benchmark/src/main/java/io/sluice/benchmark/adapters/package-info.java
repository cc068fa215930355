/**
 * Benchmarks of the protocol adapters. Most run the same client against a node and against the protocol's own broker.
 */
@NullMarked
package io.sluice.benchmark.adapters;

import org.jspecify.annotations.NullMarked;
