namespace OrleansMl.Grains.Operations;

/// <summary>
/// A grain that may be moved to a less busy silo. It must keep nothing in memory that its next activation cannot restore from storage,
/// and do no work between calls.
/// </summary>
internal interface IMovableGrain
{
    /// <summary>Starts the move. Called on the grain's scheduler while no other call is running.</summary>
    void MoveTo(SiloAddress silo);
}
