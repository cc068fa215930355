/** The messages, producers and consumers that several benchmarks use to load a node and to check its deliveries. */
@NullMarked
package io.sluice.benchmark.load;

import org.jspecify.annotations.NullMarked;
