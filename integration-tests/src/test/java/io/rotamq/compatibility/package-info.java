/**
 * Holds this build to what a release wrote and offered. The fixtures come from {@link
 * io.rotamq.compatibility.Recorder}, run on the release's own jars; see docs/internals/testing.md.
 */
package io.rotamq.compatibility;
