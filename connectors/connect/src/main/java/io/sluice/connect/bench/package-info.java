/** Compares connectors with plain JDBC. */
@NullMarked
package io.sluice.connect.bench;

import org.jspecify.annotations.NullMarked;
