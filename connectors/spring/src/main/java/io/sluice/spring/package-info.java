/** Sluice in Spring Boot: set {@code sluice.url}, and use the template and listeners. */
@NullMarked
package io.sluice.spring;

import org.jspecify.annotations.NullMarked;
