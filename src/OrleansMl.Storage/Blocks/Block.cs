namespace OrleansMl.Storage.Blocks;

/// <summary>Several items of a stream in one row of the database. The stream's owner defines the unit of the times, and both formats.</summary>
/// <param name="Part">The partition; 0 if the stream has only one.</param>
/// <param name="First">The position of the first item.</param>
/// <param name="Count">How many positions the block spans.</param>
/// <param name="Head">What a lookup needs, so that it need not read the body. It may be empty.</param>
internal sealed record Block(
    int Part,
    long First,
    int Count,
    long MinTime,
    long MaxTime,
    byte[] Head,
    byte[] Body
);
