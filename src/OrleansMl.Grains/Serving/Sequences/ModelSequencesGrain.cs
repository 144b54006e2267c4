using OrleansMl.Contracts;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>Counts a model's active sequences and enforces their limit.</summary>
[GrainType("model-sequences")]
internal sealed class ModelSequencesGrain(TimeProvider time) : Grain, IModelSequencesGrain
{
    // Sequences renew their seats only on some requests, so seats must outlast the idle timeout.
    private const double Grace = 1.5;
    private readonly ActiveSequenceTracker _seats = new();

    public Task EnterAsync(
        string sequence,
        int max,
        int idleSeconds,
        CancellationToken cancellationToken
    )
    {
        KeepActive(idleSeconds);
        return _seats.TryEnter(sequence, max, SeatTimeout(idleSeconds), time.GetUtcNow())
            ? Task.CompletedTask
            : throw new OverloadedException(
                $"Model '{this.GetPrimaryKeyString()}' has {_seats.Count} active sequences, and the limit is {max} (sequences.maxSequences). End a sequence, or try again later."
            );
    }

    public Task RenewAsync(string sequence, int idleSeconds, CancellationToken cancellationToken)
    {
        KeepActive(idleSeconds);
        _seats.Renew(sequence, SeatTimeout(idleSeconds), time.GetUtcNow());
        return Task.CompletedTask;
    }

    public Task LeaveAsync(string sequence, CancellationToken cancellationToken)
    {
        _seats.Leave(sequence);
        return Task.CompletedTask;
    }

    // The count is in memory, so stay active for as long as the counted sequences may live.
    private void KeepActive(int idleSeconds) => DelayDeactivation(SeatTimeout(idleSeconds));

    private static TimeSpan SeatTimeout(int seconds) => TimeSpan.FromSeconds(seconds * Grace);
}
