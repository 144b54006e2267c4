using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Operations;

/// <summary>The path prefix under which a proxy serves the gateway, such as <c>/team/ml</c>.</summary>
public static class ProxyPath
{
    private const int MaxLength = 200;

    private static readonly SearchValues<char> AllowedCharacters = SearchValues.Create(
        "/ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"
    );

    /// <summary>Describes the valid format in error messages.</summary>
    public const string Expected =
        "a path such as /team/ml of at most 200 characters, in which each segment starts with a slash and contains only letters, digits, '-', '.', '_' and '~'";

    /// <summary>Validates a prefix. An invalid one could point links to another site.</summary>
    public static bool IsValid(string path) =>
        path.Length is > 1 and <= MaxLength
        && path[0] == '/'
        && path[^1] != '/'
        && !path.Contains("//", StringComparison.Ordinal)
        && !path.AsSpan().ContainsAnyExcept(AllowedCharacters)
        && !path.Split('/').Any(part => part is "." or "..");

    /// <summary>Parses a proxy's prefix header; empty for the root or an invalid path.</summary>
    public static PathString Read(string header)
    {
        var path = header.TrimEnd('/');
        return IsValid(path) ? new PathString(path) : default;
    }
}
