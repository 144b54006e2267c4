using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Connections.Buckets;

/// <summary>Keeps users' prefixes inside a connection's prefix. HTTP clients and some servers resolve <c>..</c> in a key.</summary>
public static class BucketPaths
{
    private const int MaxBytes = 900;

    public static bool HasDotSegments(string path) =>
        path.Split('/', '\\').Any(part => part is "." or "..");

    /// <summary>Returns the prefix with a trailing slash, so that <c>sales</c> does not match <c>sales-old</c>. The root is empty.</summary>
    public static string AsFolder(string prefix) =>
        prefix.Trim('/') is [_, ..] folder ? folder + '/' : "";

    /// <exception cref="InvalidInputException">The prefix is an address, a pattern or a path with dot segments.</exception>
    public static void Check(string prefix, string key)
    {
        if (
            HasDotSegments(prefix)
            || prefix.Contains("//", StringComparison.Ordinal)
            || prefix.Any(c => char.IsControl(c) || c is '\\' or '*')
            || Encoding.UTF8.GetByteCount(prefix) > MaxBytes
        )
            throw new InvalidInputException(
                $"{key}: expected a folder of the connection's bucket, such as 'sales/2026', of at most {MaxBytes} bytes and without 's3://', '..' or wildcards, got '{prefix[..Math.Min(prefix.Length, 100)]}'."
            );
    }
}
