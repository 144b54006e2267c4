using OrleansMl.Core.Events;

namespace OrleansMl.Core.Work;

/// <summary>The events without which a queued online run has nothing to do.</summary>
/// <param name="Position">The position up to which the run has read the topic.</param>
public sealed record AwaitedEvents(string Topic, string Position)
{
    /// <summary>Returns false only if the topic still ends at the position.</summary>
    public async Task<bool> MayHaveArrivedAsync(IEventLog log, CancellationToken cancellationToken)
    {
        try
        {
            return $"{await log.ResolveAsync(Topic, "latest", cancellationToken)}" != Position;
        }
        catch (Exception)
        {
            // The resumed run reports a topic that is gone.
            return true;
        }
    }
}
