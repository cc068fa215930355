/** Measures the disk and the loopback network without a broker, for comparison with the results of a benchmark. */
@NullMarked
package io.sluice.benchmark.machine;

import org.jspecify.annotations.NullMarked;
