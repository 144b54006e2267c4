using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>Fits the cluster's names and values to <see cref="TrackingRules"/>. Metric names can contain any column name or class label.</summary>
internal static class TrackedText
{
    private const int SuffixBytes = 3;

    /// <summary>Returns a valid key. If characters had to be replaced, a hash of the name keeps it distinct from other keys.</summary>
    public static string Key(string name)
    {
        var key = string.Concat(
            name.Select(c =>
                char.IsLetterOrDigit(c) || c is '_' or '-' or '.' or ' ' or ':' ? c : '_'
            )
        );
        if (key == name && key.Length <= TrackingRules.MaxKeyLength)
            return key;

        var suffix = Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(name)),
            0,
            SuffixBytes
        );
        return $"{key[..Math.Min(key.Length, TrackingRules.MaxKeyLength - suffix.Length - 1)]}-{suffix}";
    }

    /// <summary>Returns a value that can be stored. One that is too long ends in an ellipsis.</summary>
    public static string Shorten(string value, int limit)
    {
        value = value.Replace('\0', '\uFFFD');
        if (value.Length <= limit)
            return value;

        var end = char.IsLowSurrogate(value[limit - 1]) ? limit - 2 : limit - 1;
        return $"{value[..end]}…";
    }
}
