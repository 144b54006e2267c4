using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Validates the paths of tracked files. They never reach a silo's file system, but clients write them to theirs.</summary>
public static class TrackedPath
{
    /// <summary>The maximum length of a path in UTF-8.</summary>
    public const int MaxBytes = 1024;

    /// <summary>Removes empty and <c>.</c> segments. The root is the empty string.</summary>
    /// <exception cref="InvalidInputException">The path is absolute, leaves its root, has control characters or is too long.</exception>
    public static string Normalize(string? path)
    {
        path ??= "";
        if (Encoding.UTF8.GetByteCount(path) is > MaxBytes and var bytes)
            throw new InvalidInputException(
                $"Invalid path: expected at most {MaxBytes} bytes, got {bytes}."
            );
        if (!IsSafe(path))
            throw new InvalidInputException(
                $"Invalid path '{path}': expected a relative path without '..' and without control characters."
            );

        return string.Join('/', path.Split('/').Where(segment => segment is not ("" or ".")));
    }

    /// <summary>Checks that a path stays below its root, however often a client decodes it and on whichever system.</summary>
    public static bool IsSafe(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        var decoded = Decode(path);
        return !path.Any(char.IsControl)
            && decoded is not ['/' or '\\', ..] and not [_, ':', '/' or '\\', ..]
            && !decoded.Split('/', '\\').Contains("..");
    }

    /// <summary>Removes every layer of percent-encoding.</summary>
    public static string Decode(string text)
    {
        while (Uri.UnescapeDataString(text) is var decoded && decoded != text)
            text = decoded;
        return text;
    }

    /// <summary>Joins two normalized paths, either of which may be empty.</summary>
    public static string Join(string folder, string path) => $"{folder}/{path}".Trim('/');
}
