using OrleansMl.Core.Erasure;
using OrleansMl.Services.Erasure.Links;

namespace OrleansMl.Services.Erasure.Steps;

/// <summary>Erases topics' events, and the state that was learned from them.</summary>
internal sealed class EventErasure(IDatabaseSearch database) : IErasureStep
{
    public ErasurePhase Phase => ErasurePhase.Events;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var trace = pass.Trace;
        var attempt = trace.Attempt;
        foreach (
            var topic in (await database.ListTopicsAsync(cancellationToken)).Where(attempt.Includes)
        )
        {
            var filter = new TopicFilter(trace, topic);
            var events = await database.FindEventsAsync(topic, filter, cancellationToken);
            filter.Report();
            if (events is null)
                continue;

            attempt.AddSource($"topic/{topic}");
            await attempt.EraseAsync(events.Place, () => events.Erase!(cancellationToken));
        }
    }
}
