/** Commands for the offers and links by which tenants share streams. */
@NullMarked
package io.sluice.cli.shares;

import org.jspecify.annotations.NullMarked;
