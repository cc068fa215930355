/**
 * Logs in and sends requests in the protocols of other brokers. The benchmarks share these classes with the tests in
 * {@code verification}, so no class here imports another package of this module.
 */
@NullMarked
package io.sluice.benchmark.drivers;

import org.jspecify.annotations.NullMarked;
