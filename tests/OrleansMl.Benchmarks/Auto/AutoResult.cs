namespace OrleansMl.Benchmarks.Auto;

/// <summary>What one AutoML tool achieved on one split of one table.</summary>
/// <param name="Score">Accuracy or R² on the test rows.</param>
/// <param name="Seconds">The time from the training file to a model that can predict.</param>
/// <param name="Latency">The median seconds of a prediction for one row.</param>
internal sealed record AutoResult(double Score, double Seconds, double Latency)
{
    /// <summary>The trials that have a score; 0 for the peer.</summary>
    public int Trials { get; init; }

    /// <summary>The model families that were not tried.</summary>
    public int UntriedFamilies { get; init; }

    /// <summary>The training rows; 0 for the peer.</summary>
    public long Rows { get; init; }

    /// <summary>The weights and families of the final model's members.</summary>
    public string Members { get; init; } = "";
}
