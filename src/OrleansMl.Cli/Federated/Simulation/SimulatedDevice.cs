using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Core.Federated.Simulation;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>
/// One device: the session and the training that an app has, on examples of its own. What it draws follows from the seed, its number
/// and the round, whatever the others do.
/// </summary>
/// <param name="spec">The simulation.</param>
/// <param name="number">From 0.</param>
/// <param name="training">Trains on its own examples.</param>
/// <param name="isAttacker">Whether it does what <see cref="SimulationSpec.Attack"/> says.</param>
/// <param name="probe">Shows how far a backdoor is open; null: there is none, or the device helps to open it.</param>
/// <param name="session">Registered.</param>
/// <param name="processors">As many as may train at once.</param>
/// <param name="tally">Gets what becomes of its work.</param>
internal sealed class SimulatedDevice(
    SimulationSpec spec,
    int number,
    LocalTraining training,
    bool isAttacker,
    LocalTraining? probe,
    DeviceSession session,
    SemaphoreSlim processors,
    SimulationStatistics tally
)
{
    // The job may end with an update that this sends: what became of it is still heard, for so long.
    private static readonly TimeSpan LastAnswer = TimeSpan.FromSeconds(5);

    private bool _hasTakenPart;

    /// <summary>The last round in which it had work; 0: none yet.</summary>
    public int LastRound { get; private set; }

    /// <summary>Asks for work once, and does it.</summary>
    /// <param name="begun">Completed when it has work.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>How long the cluster asks it to stay away.</returns>
    public async Task<TimeSpan> TakePartAsync(
        TaskCompletionSource? begun,
        CancellationToken cancellationToken
    )
    {
        using var end = new CancellationTokenSource();
        var isSending = false;
        await using var ending = cancellationToken.UnsafeRegister(
            _ => end.CancelAfter(isSending ? LastAnswer : TimeSpan.Zero),
            null
        );
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var outcome = await session.TakePartAsync(
                async (task, token) =>
                {
                    LastRound = task.Round;
                    begun?.TrySetResult();
                    var update = await TrainAsync(task, token);
                    isSending = true;
                    return update;
                },
                end.Token
            );
            if (outcome.Job is not null)
            {
                tally.Add(outcome, isAttacker, isFirst: !_hasTakenPart);
                _hasTakenPart = true;
            }
            return outcome.RetryAfter;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            tally.DropOut();
            return TimeSpan.Zero;
        }
    }

    private async Task<LocalUpdate> TrainAsync(LocalTask task, CancellationToken cancellationToken)
    {
        var random = SplitMix64.For(
            spec.Seed,
            (RandomPurpose)SimulationDraw.DropOut,
            ((long)number << 32) | (uint)task.Round
        );
        if (random.NextDouble() < spec.DropOut)
            throw new OperationCanceledException("The simulated device dropped out.");
        await processors.WaitAsync(cancellationToken);
        try
        {
            if (probe is not null)
                tally.Probe(task.Round, await OpenAsync(probe, task, cancellationToken));
            var update = await training(task, cancellationToken);
            if (isAttacker)
                spec.Attack.Spoil(spec.Seed, task.Base.Span, task.Weights.Values);
            return update;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new InvalidInputException($"data: {error.Message}", error);
        }
        finally
        {
            processors.Release();
        }
    }

    /// <summary>The part of the examples with the trigger that the round's weights take for the attackers' class.</summary>
    private static async Task<double> OpenAsync(
        LocalTraining probe,
        LocalTask task,
        CancellationToken cancellationToken
    )
    {
        var question = new LocalTask
        {
            Job = task.Job,
            Round = task.Round,
            Plan = task.Plan with { Work = null },
            Weights = task.Weights,
            Base = task.Base,
            Remaining = task.Remaining,
        };
        return (await probe(question, cancellationToken)).Metrics["accuracy"];
    }
}
