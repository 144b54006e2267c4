using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>Exchanges distributed training rounds through the silo.</summary>
internal sealed class WorkerRounds(WorkerChannel channel, SiloReplies replies) : ITrainingRounds
{
    /// <inheritdoc/>
    public void Open(RoundStart round) => channel.Send(new RoundOpened { Round = round });

    /// <inheritdoc/>
    public IReadOnlyList<string> Collect(int round, CancellationToken stop)
    {
        channel.Send(new RoundClosing { Round = round });
        RoundChanges changes;
        do changes = replies.Take<RoundChanges>(stop);
        while (changes.Round != round);
        return changes.Paths;
    }

    /// <inheritdoc/>
    public RoundStart? Next(int after, CancellationToken stop)
    {
        RoundStarted begun;
        do begun = replies.Take<RoundStarted>(stop);
        while (begun.Round?.Round <= after);
        return begun.Round;
    }

    /// <inheritdoc/>
    public void Send(int round, string path) =>
        channel.Send(new RoundChange { Round = round, Path = path });
}
