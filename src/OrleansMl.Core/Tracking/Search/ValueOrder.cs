using System.Globalization;

namespace OrleansMl.Core.Tracking.Search;

/// <summary>Orders parameter values, which are stored as text but are often numbers.</summary>
public static class ValueOrder
{
    /// <summary>Returns the finite number that a text spells; null if it spells none.</summary>
    public static double? ToNumber(string? text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && double.IsFinite(number)
            ? number
            : null;

    /// <summary>Sorts stably. In both directions, numbers come first, then other texts, then missing values.</summary>
    public static IEnumerable<T> Sort<T>(
        IEnumerable<T> items,
        Func<T, string?> valueOf,
        bool isAscending = true
    )
    {
        var grouped = items
            .Select(item => (Item: item, Text: valueOf(item), Number: ToNumber(valueOf(item))))
            .OrderBy(each => (each.Text is null, each.Number is null));
        var sorted = isAscending
            ? grouped.ThenBy(each => each.Number).ThenBy(each => each.Text, StringComparer.Ordinal)
            : grouped
                .ThenByDescending(each => each.Number)
                .ThenByDescending(each => each.Text, StringComparer.Ordinal);
        return sorted.Select(each => each.Item);
    }
}
