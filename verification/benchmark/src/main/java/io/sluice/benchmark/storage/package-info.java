/** Benchmarks of stored messages: deep backlogs, long streams, compression and encryption at rest. */
@NullMarked
package io.sluice.benchmark.storage;

import org.jspecify.annotations.NullMarked;
