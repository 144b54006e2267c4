namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>A value contradicts the type assumed for its column.</summary>
/// <param name="why">The reason, phrased to follow "because".</param>
internal sealed class UnreadColumnException(string column, string why)
    : Exception($"Column '{column}' cannot be read, because {why}.")
{
    public string Why { get; } = why;
}
