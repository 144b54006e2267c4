using System.Runtime.CompilerServices;

namespace OrleansMl.Updates.Values;

/// <summary>Finds the category or class that a value stands for, however either of them is spelled. Immutable.</summary>
public sealed class Vocabulary
{
    private static readonly ConditionalWeakTable<IReadOnlyList<string>, Vocabulary> Cache = [];

    private readonly Dictionary<string, int> _exact = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _normalized = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _keys = new(StringComparer.Ordinal);
    private readonly IReadOnlyList<string> _values;
    private readonly bool?[] _booleans = [];

    private Vocabulary(IReadOnlyList<string> values)
    {
        _values = values;
        foreach (var (index, value) in values.Index())
        {
            _exact.TryAdd(value, index);
            _normalized.TryAdd(ValueText.Normalize(value), index);
            _keys.TryAdd(ValueText.ToKey(value), index);
        }

        // "yes" and "no" are booleans; "1" alongside "2" and "3" is not.
        if (
            values.Take(3).Select(value => BooleanText.Read(ValueText.Normalize(value))).ToArray()
            is ([not null] or [true, false] or [false, true])
                and var booleans
        )
            _booleans = booleans;
    }

    /// <summary>Returns the vocabulary of a list that does not change. It is kept as long as the list.</summary>
    public static Vocabulary Of(IReadOnlyList<string> values) =>
        Cache.GetValue(values, static list => new(list));

    /// <summary>Returns a value's position, or -1 if it is unknown. The closest spelling wins.</summary>
    public int IndexOf(string value)
    {
        if (
            _exact.TryGetValue(value, out var index)
            || _normalized.TryGetValue(ValueText.Normalize(value), out index)
            || _keys.TryGetValue(ValueText.ToKey(value), out index)
            || (
                ValueText.ToDate(value) is { } date
                && _keys.TryGetValue(ValueText.Format(date), out index)
            )
        )
            return index;

        return _booleans.Length > 0 && ValueText.ToBoolean(value) is { } flag
            ? Array.IndexOf(_booleans, flag)
            : -1;
    }

    /// <summary>Returns a value as the vocabulary spells it, or null if it is unknown.</summary>
    public string? Find(string value) =>
        IndexOf(value) is >= 0 and var index ? _values[index] : null;

    /// <summary>Returns the string that a model's graph receives for a value.</summary>
    /// <param name="value">The raw value.</param>
    /// <param name="known">The input's categories, if it lists them.</param>
    /// <param name="isNormalized">Whether the input was trained on normalized strings.</param>
    public static string Spell(string value, Vocabulary? known, bool isNormalized) =>
        known?.Find(value) ?? (isNormalized ? ValueText.Normalize(value) : value);
}
