/** Starts the nodes that are measured, each in its own JVM, and reads their use of memory and disk. */
@NullMarked
package io.sluice.benchmark.nodes;

import org.jspecify.annotations.NullMarked;
