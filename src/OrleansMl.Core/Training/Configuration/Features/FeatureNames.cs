using OrleansMl.Core.Models;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Generates unique feature names from column names: <c>leaf length (cm)</c> becomes leaf_length_cm.</summary>
internal sealed class FeatureNames(IEnumerable<string> taken)
{
    private readonly HashSet<string> _taken = [.. taken];

    /// <summary>Returns the next free name for a column.</summary>
    public string Of(string column)
    {
        var name = ColumnNames.Normalize(column);
        var free = name;
        for (var i = 2; !_taken.Add(free); i++)
            free = $"{name}_{i}";
        return free;
    }

    /// <summary>Names several columns. A column whose name is an identifier keeps it, even if an earlier column normalizes to the same name.</summary>
    /// <param name="columns">Distinct column names.</param>
    /// <param name="inherited">Names by column from the version that a warm start continues. They come first, so that its callers can switch.</param>
    /// <returns>Names by column.</returns>
    public Dictionary<string, string> Of(
        IReadOnlyList<string> columns,
        IReadOnlyDictionary<string, string>? inherited = null
    )
    {
        var names = new Dictionary<string, string>();
        foreach (var column in columns)
        {
            if (inherited?.GetValueOrDefault(column) is { } name && _taken.Add(name))
                names[column] = name;
        }

        foreach (var column in columns.Where(column => !names.ContainsKey(column)))
        {
            if (ColumnNames.Normalize(column) == column && _taken.Add(column))
                names[column] = column;
        }

        _taken.UnionWith(inherited?.Values ?? []);
        foreach (var column in columns.Where(column => !names.ContainsKey(column)))
            names[column] = Of(column);
        return names;
    }
}
