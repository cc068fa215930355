/** Measures a node's health, and acts on the verdict. */
@NullMarked
package io.sluice.app.health;

import org.jspecify.annotations.NullMarked;
