/** {@code sluice connect}: reads the file of connectors, runs them, and reports on them. */
@NullMarked
package io.sluice.connect;

import org.jspecify.annotations.NullMarked;
