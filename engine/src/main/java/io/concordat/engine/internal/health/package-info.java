/** What a member has found out about its own state of a group, and what it may therefore do with that state. */
@NullMarked
package io.concordat.engine.internal.health;

import org.jspecify.annotations.NullMarked;
