package kotlin.jvm.internal;

/** Stands in for Kotlin's class, so that a test can declare the constructors that its compiler generates. */
public final class DefaultConstructorMarker {
    private DefaultConstructorMarker() {}
}
