/** Compares Sluice with other brokers when many tenants publish single messages. */
@NullMarked
package io.sluice.benchmark.singlemessages;

import org.jspecify.annotations.NullMarked;
