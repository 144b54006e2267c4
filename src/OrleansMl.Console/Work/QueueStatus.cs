namespace OrleansMl.Console.Work;

/// <summary>Why a queued task, run or job waits.</summary>
/// <param name="Position">Its position in the queue, from 1; null if it is not known.</param>
/// <param name="Obstacle">The reason why no slot can take it; null if it only waits for a slot to become free.</param>
internal sealed record QueueStatus(int? Position, string? Obstacle)
{
    public override string ToString() =>
        Obstacle
        ?? $"Waiting for a free slot{(Position is null ? "" : $", at position {Position} in the queue")}.";
}
