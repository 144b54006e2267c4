using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Events;

/// <summary>The fields of a key, written as <c>user</c> or <c>[store, brand]</c>. The values of several are joined as in <c>7|cola</c>.</summary>
public static class KeyFields
{
    private const char Separator = '|';
    private const char Escape = '\\';

    public static string[] Parse(string fields) =>
        fields is ['[', .. var list, ']'] && list.Contains(',', StringComparison.Ordinal)
            ? list.Split(',', StringSplitOptions.TrimEntries)
            : [fields];

    public static bool Include(string fields, string name) =>
        Parse(fields).Select(EventKeys.Fold).Contains(EventKeys.Fold(name));

    /// <summary>Returns the key for the fields' values; null if one is missing.</summary>
    public static string? Join(IReadOnlyList<string?> values) =>
        values is [var only] ? only
        : values.Any(string.IsNullOrEmpty) ? null
        : string.Join(
            Separator,
            values.Select(value =>
                value!
                    .Replace(@"\", @"\\", StringComparison.Ordinal)
                    .Replace("|", @"\|", StringComparison.Ordinal)
            )
        );

    /// <summary>Returns each field with its value in a key.</summary>
    /// <exception cref="InvalidInputException">The key does not have a value for each field.</exception>
    public static (string Field, string Value)[] Split(string fields, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var names = Parse(fields);
        if (names.Length == 1)
            return [(fields, key)];

        var values = ListValues(key);
        return values.Length == names.Length && !values.Contains("")
            ? [.. names.Zip(values)]
            : throw new InvalidInputException(
                $"key: expected a value for each field, as in '{string.Join(Separator, names)}', got '{key}'."
            );
    }

    /// <summary>Returns the values in a key of several fields.</summary>
    public static string[] ListValues(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        List<StringBuilder> values = [new()];
        var isEscaped = false;
        foreach (var letter in key)
        {
            if (isEscaped || letter is not (Separator or Escape))
                values[^1].Append(letter);
            else if (letter == Separator)
                values.Add(new());
            isEscaped = !isEscaped && letter == Escape;
        }
        return [.. values.Select(value => ValueText.ToKey(value.ToString()))];
    }
}
