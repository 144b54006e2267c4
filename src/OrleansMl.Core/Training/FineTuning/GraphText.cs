namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Formats the parts of messages about a graph.</summary>
public static class GraphText
{
    private const int MaxNamed = 10;

    /// <summary>Quotes and lists the first names.</summary>
    public static string Names(IEnumerable<string> names)
    {
        var all = names.ToList();
        var listed = string.Join(", ", all.Take(MaxNamed).Select(name => $"'{name}'"));
        return all.Count <= MaxNamed ? listed : $"{listed} and {all.Count - MaxNamed:N0} more";
    }

    /// <summary>Formats the shape of a tensor from the dimensions of one row.</summary>
    public static string Shape(IEnumerable<long> row) =>
        $"[{string.Join(", ", row.Select(size => size < 0 ? "any" : $"{size}").Prepend("batch"))}]";
}
