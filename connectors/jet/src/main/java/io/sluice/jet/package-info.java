/**
 * Sources and a sink for pipelines on an application's own Hazelcast cluster. Start at {@link io.sluice.jet.SluiceJet}.
 */
@NullMarked
package io.sluice.jet;

import org.jspecify.annotations.NullMarked;
