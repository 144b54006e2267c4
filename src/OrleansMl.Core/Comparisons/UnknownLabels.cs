namespace OrleansMl.Core.Comparisons;

/// <summary>Counts the true labels that match no class of a model. Not thread-safe.</summary>
public sealed class UnknownLabels
{
    private const int MaxCounted = 1_000;
    private const int MaxNamed = 5;
    private const int MaxLength = 60;

    private readonly Dictionary<string, long> _rows = [];
    private long _total;

    /// <summary>The number of rows for each of the first 1,000 labels.</summary>
    public IReadOnlyDictionary<string, long> RowsByLabel => _rows;

    /// <summary>Counts a row with such a label.</summary>
    public void Add(string label)
    {
        _total++;
        if (_rows.TryGetValue(label, out var rows) || _rows.Count < MaxCounted)
            _rows[label] = rows + 1;
    }

    /// <summary>Returns a warning that names the most frequent labels; null if there are none.</summary>
    /// <param name="model">What the warning calls the model.</param>
    /// <param name="target">The name of the ground-truth column or of the output.</param>
    public string? Describe(string model, string target)
    {
        if (_total == 0)
            return null;

        var named = _rows.OrderByDescending(label => label.Value).Take(MaxNamed).ToList();
        var parts = named.ConvertAll(label => $"'{Shorten(label.Key)}' ({Rows(label.Value)})");
        var rest = _total - named.Sum(label => label.Value);
        if (rest > 0)
            parts.Add($"others ({Rows(rest)})");
        return $"Some true labels for '{target}' match no class of {model}: {string.Join(", ", parts)}. These rows count as misclassified. They also inflate any log loss. Metrics that need known classes, such as ROC AUC, precision and recall, are omitted. Check the spelling of the labels.";
    }

    private static string Rows(long count) => count == 1 ? "1 row" : $"{count:N0} rows";

    private static string Shorten(string label) =>
        label.Length > MaxLength ? $"{label[..MaxLength]}…" : label;
}
