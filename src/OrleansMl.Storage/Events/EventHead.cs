namespace OrleansMl.Storage.Events;

/// <summary>What retention, cursors and searches need to know of an event.</summary>
/// <param name="Ticks">When it was published.</param>
/// <param name="Bytes">The length of its payload.</param>
internal readonly record struct EventHead(
    int Partition,
    long Position,
    long Ticks,
    int Bytes,
    string Type,
    bool HasKey,
    bool IsJson
);
