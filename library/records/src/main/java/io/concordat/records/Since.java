package io.concordat.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks what a later version of a state machine has added: a case of a sealed interface, an enum constant, or a
 * component of a record. All versions can then share their records. An earlier version treats the marked part exactly
 * as the earlier program did, which did not have it: see {@link RecordCodec#asOf}.
 *
 * <pre>{@code @Since("2") record Cancel(String id) implements Request, Command.Returning<Void> {}}</pre>
 *
 * <p>{@link RecordCodec#of} refuses this annotation where it could have no effect: on a field of a JavaBean, or in a
 * record with its own deserializer or {@code JsonCreator}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Since {
    /**
     * The first {@link io.concordat.api.StateMachine#version() version} that has this part. Versions are compared as
     * text, with runs of digits as numbers: "2" comes before "10", and "1.9" before "1.10".
     */
    String value();
}
