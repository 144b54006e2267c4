using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts;

/// <summary>
/// Validates the names of datasets, models and runs. A name has 1 to 100 characters, which may be lower-case letters, digits, <c>.</c>,
/// <c>_</c> and <c>-</c>. A name must begin with a letter or digit. Valid names need no escaping in URLs, file names and grain keys.
/// </summary>
internal static class ResourceName
{
    /// <summary>The maximum length of a name, in characters.</summary>
    public const int MaxLength = 100;

    /// <summary>Checks whether a string is a valid name.</summary>
    public static bool IsValid([NotNullWhen(true)] string? name)
    {
        if (name is not { Length: > 0 and <= MaxLength } || !char.IsAsciiLetterOrDigit(name[0]))
            return false;
        foreach (var c in name)
        {
            if (
                !char.IsAsciiLetterLower(c)
                && !char.IsAsciiDigit(c)
                && c is not ('.' or '_' or '-')
            )
                return false;
        }
        return true;
    }

    /// <summary>
    /// Returns the name if it is valid. For an invalid name, the method throws an exception that states the resource type, the naming rule
    /// and the rejected name.
    /// </summary>
    /// <exception cref="FormatException">The string is not a valid resource name.</exception>
    public static string Check(string? name, string what) =>
        IsValid(name)
            ? name
            : throw new FormatException(
                $"'{name}' is not a {what} name: expected 1 to {MaxLength} characters (lower-case letters, digits, '.', '_' and '-'), beginning with a letter or digit."
            );
}
