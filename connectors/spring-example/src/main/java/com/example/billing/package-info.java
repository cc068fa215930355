/** An application with Spring Boot and Sluice. */
@NullMarked
package com.example.billing;

import org.jspecify.annotations.NullMarked;
