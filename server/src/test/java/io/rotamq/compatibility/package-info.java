/**
 * Holds this build to what a release wrote and offered. The fixtures come from {@link
 * io.rotamq.compatibility.Release}, run on the release's own jars; see docs/compatibility.md.
 */
package io.rotamq.compatibility;
