using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Tests.Events;

/// <summary>Erases chosen events of the topic "in".</summary>
internal sealed class EventErasure(Func<LoggedEvent, bool> removes) : ITopicFilter
{
    public static async Task RunAsync(IDatabaseSearch search, Func<LoggedEvent, bool> removes)
    {
        var token = TestContext.Current.CancellationToken;
        if (await search.FindEventsAsync("in", new EventErasure(removes), token) is { } found)
            await found.Erase!(token);
    }

    public bool Removes(LoggedEvent logged) => removes(logged);

    public bool Removes(LearnedKey key) => false;

    public IReadOnlySet<long> FindEvents(LearnedKey key) => new HashSet<long>();
}
