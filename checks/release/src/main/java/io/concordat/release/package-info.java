/** Tools that make a release: the signed bundle for Maven Central, and the manual of the archive. Not published. */
@NullMarked
package io.concordat.release;

import org.jspecify.annotations.NullMarked;
