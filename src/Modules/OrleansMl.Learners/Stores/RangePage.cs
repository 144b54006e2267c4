using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Stores;

/// <summary>The next events of a learner's partition.</summary>
/// <param name="End">A position up to which all events were visible to the read.</param>
/// <param name="Retried">Dead letters that are marked for retry. If there are any, <paramref name="Events"/> is empty.</param>
public sealed record RangePage(
    long End,
    IReadOnlyList<LoggedEvent> Events,
    IReadOnlyList<LoggedEvent> Retried
);
