/** The options of all benchmarks, and the code that warms up, measures CPU time, and reports medians and charts. */
@NullMarked
package io.sluice.benchmark.measure;

import org.jspecify.annotations.NullMarked;
