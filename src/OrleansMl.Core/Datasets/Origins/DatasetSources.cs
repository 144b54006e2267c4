namespace OrleansMl.Core.Datasets.Origins;

/// <summary>The beginnings of the sources by which the cluster recognizes the dataset versions that it writes itself. They are stored.</summary>
public static class DatasetSources
{
    /// <summary>Precedes the model's name in the versions that continuous training writes.</summary>
    public const string Outcomes = "outcomes of model ";

    /// <summary>Precedes the model's name in the versions of a request log.</summary>
    public const string Requests = "calls of model ";

    /// <summary>Precedes the topic's name in the versions that append its events.</summary>
    public const string Events = "events of topic ";

    /// <summary>Returns the name that follows a prefix in a source; null if the source is of another kind.</summary>
    public static string? FindName(string source, string prefix) =>
        source.StartsWith(prefix, StringComparison.Ordinal) ? source[prefix.Length..] : null;
}
