using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using static System.FormattableString;

namespace OrleansMl.Contracts;

/// <summary>Shared handling of version ids, which have the form <c>name@version</c> with versions from 1.</summary>
internal static class VersionText
{
    /// <summary>Returns the version if it is valid; otherwise throws an exception that names the resource.</summary>
    public static int Check(string name, int version, string what) =>
        version >= 1
            ? version
            : throw new FormatException(
                Invariant($"{what} version of '{name}' must be 1 or more, got {version}.")
            );

    public static bool TryParse(string? text, [NotNullWhen(true)] out string? name, out int version)
    {
        var at = text?.LastIndexOf('@') ?? -1;
        name = at < 1 ? null : text![..at];
        version = 0;
        return ResourceName.IsValid(name)
            && int.TryParse(
                text.AsSpan(at + 1),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out version
            )
            && version >= 1;
    }
}
