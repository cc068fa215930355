/** Reads YAML, and names the line of each mistake. */
@NullMarked
package io.sluice.connect.settings;

import org.jspecify.annotations.NullMarked;
