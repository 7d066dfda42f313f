/** The locks behind the adapters for ShedLock and Spring Integration. */
@NullMarked
package io.concordat.spring.internal.locks;

import org.jspecify.annotations.NullMarked;
