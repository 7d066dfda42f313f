/** Gives, lists and withdraws the approvals of an administrator. */
@NullMarked
package io.concordat.client.internal.approval;

import org.jspecify.annotations.NullMarked;
