/** Exports stopped data folders of format 0 as an archive of tenants, through the jars of that release. */
@NullMarked
package io.sluice.format0.migrate;

import org.jspecify.annotations.NullMarked;
