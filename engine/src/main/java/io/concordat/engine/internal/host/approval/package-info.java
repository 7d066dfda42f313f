/** What a member does with the approvals of administrators. */
@NullMarked
package io.concordat.engine.internal.host.approval;

import org.jspecify.annotations.NullMarked;
