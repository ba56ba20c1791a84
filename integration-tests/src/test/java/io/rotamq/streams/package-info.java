/** Declaring, inspecting and searching streams. */
package io.rotamq.streams;
