/**
 * {@code bench age}, which runs many tenants and protocols for a long time, and checks that resource use and latency
 * level off.
 */
@NullMarked
package io.sluice.benchmark.age;

import org.jspecify.annotations.NullMarked;
