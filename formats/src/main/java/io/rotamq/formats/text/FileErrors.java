package io.rotamq.formats.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Explains failed file operations; for the common ones the JDK's message is only the path. */
public final class FileErrors {
    private FileErrors() {}

    /** The cause without the path, such as {@code permission denied}. */
    public static String cause(IOException failure) {
        return switch (failure) {
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "there is no such file";
            case NotDirectoryException _ -> "not a directory";
            case FileAlreadyExistsException _ -> "a file of that name exists";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> String.valueOf(failure.getMessage());
        };
    }

    /**
     * The message of a failure, with the cause of the file operation behind it if it lacks that.
     */
    public static String describe(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof FileSystemException e
                    && message.endsWith(String.valueOf(e.getFile()))) {
                return message + ": " + cause(e);
            }
        }
        return message;
    }
}
