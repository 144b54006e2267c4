namespace OrleansMl.Core.Training.Objectives;

/// <summary>Collects the rows of a split in order to rank them. Not thread-safe.</summary>
internal interface IRankingMetrics
{
    /// <summary>Adds a row's statistics.</summary>
    void Add(ReadOnlySpan<float> row);

    /// <summary>Computes the metrics, and omits those that the rows do not define.</summary>
    void AddTo(Dictionary<string, double> metrics);
}
