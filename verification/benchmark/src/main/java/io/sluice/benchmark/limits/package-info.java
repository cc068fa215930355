/** {@code bench limits}, which measures how exactly a tenant's rate limit is enforced. */
@NullMarked
package io.sluice.benchmark.limits;

import org.jspecify.annotations.NullMarked;
