/** Two verticles that take orders and bill them. */
@NullMarked
package com.example.orders;

import org.jspecify.annotations.NullMarked;
