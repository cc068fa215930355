/**
 * The Java client of Sluice. Start with {@link io.sluice.client.SluiceClient#connect} for the blocking API, or with
 * {@link io.sluice.client.VertxSluice#connectAsync} in a Vert.x application.
 */
@NullMarked
package io.sluice.client;

import org.jspecify.annotations.NullMarked;
