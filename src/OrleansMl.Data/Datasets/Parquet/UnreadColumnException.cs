namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>A value shows that its column can't be read as it was begun.</summary>
/// <param name="column">The column's name.</param>
/// <param name="why">What is wrong, after "since".</param>
internal sealed class UnreadColumnException(string column, string why)
    : Exception($"Column '{column}' cannot be read, because {why}.")
{
    public string Why { get; } = why;
}
