/** The classes that all handlers share: the request, its caller, and the JSON views and errors of responses. */
@NullMarked
package io.sluice.tenantmanager.rest.request;

import org.jspecify.annotations.NullMarked;
