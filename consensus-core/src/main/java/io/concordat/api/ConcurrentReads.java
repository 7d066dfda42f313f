package io.concordat.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets a node open <em>readers</em> of this {@link StateMachine}: further instances on a frozen view of the state,
 * which run on other threads. They answer queries while commands go on. If the disk is slow, they also rehearse
 * commands, to load what those will read. Nothing that a reader does reaches the state.
 *
 * <p>The class promises that its fields hold only constants and maps, and nothing that was read from the state; and
 * that its supplier, constructor, {@code open} and handlers have no effect outside the state. The simulator checks that
 * readers answer as the executing instance does.
 *
 * <p>The annotation changes no result, so adding or removing it needs no new {@link StateMachine#version}. It is not
 * inherited, because a subclass may add fields.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ConcurrentReads {}
