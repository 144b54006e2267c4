using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <param name="PublishedAt">When it was appended.</param>
public sealed record LoggedEvent(
    int Partition,
    long Position,
    DateTimeOffset PublishedAt,
    EventMessage Message
);
