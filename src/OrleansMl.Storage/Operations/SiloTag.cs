using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Storage.Operations;

/// <summary>Identifies a silo's database sessions. The function <c>oml_check_fence</c> depends on the prefix and the length.</summary>
internal static class SiloTag
{
    private const int HashBytes = 8;

    // PostgreSQL truncates an application name to 63 bytes, and escapes characters other than printable ASCII.
    private const int MaxOwnName = 42;

    /// <summary>Returns the tag of an Orleans address, which differs for each start of a silo.</summary>
    public static string Of(string silo) =>
        $"oml-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(silo)), 0, HashBytes)}";

    /// <summary>Appends a tag to the application name that the operator chose, if any.</summary>
    public static string Append(string? applicationName, string tag)
    {
        var own = (applicationName ?? "")
            .Take(MaxOwnName)
            .Select(letter => letter is >= ' ' and <= '~' ? letter : '?');
        return $"{string.Concat(own)} {tag}".TrimStart();
    }
}
