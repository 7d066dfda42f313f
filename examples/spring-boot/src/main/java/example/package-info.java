/** A web service that sells numbered tickets. Each of its processes is a member of one cluster. */
@NullMarked
package example;

import org.jspecify.annotations.NullMarked;
