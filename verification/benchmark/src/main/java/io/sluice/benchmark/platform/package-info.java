/** Benchmarks of operating a cluster: the cost of idle nodes, of the operator's commands and of open consoles. */
@NullMarked
package io.sluice.benchmark.platform;

import org.jspecify.annotations.NullMarked;
