/** A member or a client of a cluster in a Spring Boot application, configured by properties. */
@NullMarked
package io.concordat.spring;

import org.jspecify.annotations.NullMarked;
