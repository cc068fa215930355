/** Serves Metadata, and the requests that create, change, describe and delete topics. */
@NullMarked
package io.sluice.gatewaykafka.admin;

import org.jspecify.annotations.NullMarked;
