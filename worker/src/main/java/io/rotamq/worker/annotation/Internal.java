package io.rotamq.worker.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Public only for RotaMQ's own modules, and free to change in any release. On a package or a type,
 * it covers all that is inside.
 *
 * <p>The broker has its own, since this library depends on none of its modules.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD})
@Internal
public @interface Internal {}
