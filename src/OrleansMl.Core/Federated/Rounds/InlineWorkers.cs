namespace OrleansMl.Core.Federated.Rounds;

/// <summary>No threads: the caller's own does it all, in order. For small models, and for tests.</summary>
public sealed class InlineWorkers : IWorkers
{
    /// <summary>The one there is; it has no state.</summary>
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
