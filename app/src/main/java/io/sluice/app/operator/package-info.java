/** The operator's HTTP paths: health, metrics, the admin API and the console. */
@NullMarked
package io.sluice.app.operator;

import org.jspecify.annotations.NullMarked;
