/** The beans of the starter. Only their properties and the types that they provide are API. */
@NullMarked
package io.concordat.spring.internal;

import org.jspecify.annotations.NullMarked;
