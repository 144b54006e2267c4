using System.Globalization;

namespace OrleansMl.Core.Operations;

/// <summary>Formats a count with a noun that agrees with it.</summary>
public static class Plurals
{
    /// <summary>Returns a text such as <c>1 row</c> or <c>1,200 rows</c>.</summary>
    /// <param name="count">The count.</param>
    /// <param name="singular">The words after a count of 1.</param>
    /// <param name="plural">The words after any other count. Default: the singular with an s.</param>
    public static string Count(long count, string singular, string? plural = null) =>
        count == 1
            ? $"1 {singular}"
            : $"{count.ToString("N0", CultureInfo.InvariantCulture)} {plural ?? $"{singular}s"}";
}
