/** Benchmarks that kill a node under load, and measure the restart or the failover. */
@NullMarked
package io.sluice.benchmark.recovery;

import org.jspecify.annotations.NullMarked;
