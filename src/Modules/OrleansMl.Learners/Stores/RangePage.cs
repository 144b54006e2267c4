using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Stores;

/// <summary>The next events of a learner's partition.</summary>
/// <param name="End">A position up to which all events were visible to the read.</param>
/// <param name="Blocks">The events in their stored blocks, each of which is decoded when it is enumerated.</param>
/// <param name="Retried">Dead letters that are marked for retry. If there are any, <paramref name="Blocks"/> is empty.</param>
public sealed record RangePage(
    long End,
    IReadOnlyList<IEnumerable<LoggedEvent>> Blocks,
    IReadOnlyList<LoggedEvent> Retried
);
