namespace OrleansMl.Core.Erasure;

/// <summary>What a learner has stored for one key.</summary>
/// <param name="Fields">The fields that the key came from.</param>
/// <param name="Events">How many events it has learned.</param>
/// <param name="Samples">The data of its latest events.</param>
/// <param name="Positions">The positions of the events in its history.</param>
public sealed record LearnedKey(
    string Learner,
    int Partition,
    string Key,
    string Fields,
    long Events,
    IReadOnlyList<(long Position, ReadOnlyMemory<byte> Data)> Samples,
    IReadOnlyList<long> Positions
);
