/** {@code bench heap}, in which tenants fill the heap of a node while another tenant is measured. */
@NullMarked
package io.sluice.benchmark.heap;

import org.jspecify.annotations.NullMarked;
