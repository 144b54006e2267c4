using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Core.Deletion;

/// <summary>Ties a deletion to its dry run, by a hash of what that has shown.</summary>
public static class Confirmations
{
    private const int Length = 12;

    /// <summary>Returns the hash of some resources, their fates, and other facts that the caller has accepted.</summary>
    public static string Of(
        IEnumerable<(ResourceRef Resource, bool IsPurged)> resources,
        params IEnumerable<string> facts
    )
    {
        var lines = resources
            .Select(each => $"{each.Resource.Key()} {each.IsPurged}")
            .Concat(facts)
            .Order(StringComparer.Ordinal);
        return Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines)))
        )[..Length];
    }

    /// <summary>Checks that nothing has changed since a dry run.</summary>
    /// <param name="shown">The confirmation that the caller sent; null if there was no dry run.</param>
    /// <param name="current">The confirmation of what would be deleted now.</param>
    /// <exception cref="ConflictException">They differ.</exception>
    public static void Require(string? shown, string? current)
    {
        if (shown is not null && shown != current)
            throw new ConflictException(
                "Nothing was deleted, because this would now delete something other than its preview showed. Review it again."
            );
    }
}
