/**
 * Benchmarks of publishing and consuming with Sluice's own clients: throughput, latency, partitions, request and reply,
 * transactions and scheduled messages.
 */
@NullMarked
package io.sluice.benchmark.messaging;

import org.jspecify.annotations.NullMarked;
