namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: the leader has finished its local steps and awaits the followers' updates.</summary>
public sealed record RoundClosing : JobMessage
{
    public required int Round { get; init; }
}
