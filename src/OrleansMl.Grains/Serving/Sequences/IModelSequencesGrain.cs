using Orleans.Concurrency;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>Counts a model's active sequences, keyed by model name. The count is in memory and is rebuilt from renewals.</summary>
[Alias("oml.IModelSequencesGrain")]
internal interface IModelSequencesGrain : IGrainWithStringKey
{
    /// <summary>Admits a sequence. A known sequence is counted once.</summary>
    /// <exception cref="Contracts.OverloadedException">The maximum number of sequences is already active.</exception>
    [Alias("Enter")]
    Task EnterAsync(string sequence, int max, int idleSeconds, CancellationToken cancellationToken);

    /// <summary>Reports that a sequence is still active.</summary>
    [Alias("Renew")]
    [OneWay]
    Task RenewAsync(string sequence, int idleSeconds, CancellationToken cancellationToken);

    /// <summary>Reports that a sequence has ended.</summary>
    [Alias("Leave")]
    [OneWay]
    Task LeaveAsync(string sequence, CancellationToken cancellationToken);
}
