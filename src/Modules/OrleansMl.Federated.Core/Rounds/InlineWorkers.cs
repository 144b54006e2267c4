using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds;

/// <summary>Runs loops sequentially on the calling thread, for small models and tests.</summary>
public sealed class InlineWorkers : IWorkers
{
    public static InlineWorkers Instance { get; } = new();

    private InlineWorkers() { }

    /// <inheritdoc/>
    public void ForEach(long count, Action<long> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        for (long i = 0; i < count; i++)
            work(i);
    }
}
