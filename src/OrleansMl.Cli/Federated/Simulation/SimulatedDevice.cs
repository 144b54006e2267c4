using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Core.Federated.Simulation;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Simulates one device with an app's session and training, on its own examples. Its random draws depend only on the seed, its number and the round.</summary>
/// <param name="number">The zero-based device number.</param>
/// <param name="training">Trains on its own examples.</param>
/// <param name="isAttacker">Whether the device performs <see cref="SimulationSpec.Attack"/>.</param>
/// <param name="probe">Measures the backdoor's success rate. Null if there is no backdoor or the device is an attacker.</param>
/// <param name="session">An already registered session.</param>
/// <param name="processors">Limits how many devices train concurrently.</param>
/// <param name="statistics">Receives the device's outcomes.</param>
internal sealed class SimulatedDevice(
    SimulationSpec spec,
    int number,
    LocalTraining training,
    bool isAttacker,
    LocalTraining? probe,
    DeviceSession session,
    SemaphoreSlim processors,
    SimulationStatistics statistics
)
{
    // This device's update may end the job, so keep waiting this long for its outcome.
    private static readonly TimeSpan FinalResponseTimeout = TimeSpan.FromSeconds(5);

    private bool _hasTakenPart;

    /// <summary>The last round in which the device received a task, or 0 if none.</summary>
    public int LastRound { get; private set; }

    /// <summary>Requests one task and runs it.</summary>
    /// <param name="begun">Completed when the device receives a task.</param>
    /// <returns>The delay that the cluster requests before the next attempt.</returns>
    public async Task<TimeSpan> ParticipateAsync(
        TaskCompletionSource? begun,
        CancellationToken cancellationToken
    )
    {
        using var end = new CancellationTokenSource();
        var isSending = false;
        await using var ending = cancellationToken.UnsafeRegister(
            _ => end.CancelAfter(isSending ? FinalResponseTimeout : TimeSpan.Zero),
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
                statistics.Add(outcome, isAttacker, isFirst: !_hasTakenPart);
                _hasTakenPart = true;
            }
            return outcome.RetryAfter;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            statistics.DropOut();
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
                statistics.Probe(
                    task.Round,
                    await MeasureBackdoorAsync(probe, task, cancellationToken)
                );
            var update = await training(task, cancellationToken);
            if (isAttacker)
                spec.Attack.Poison(spec.Seed, task.Base.Span, task.Weights.Values);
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

    /// <summary>Measures the fraction of triggered examples that the round's weights assign to the attackers' class.</summary>
    private static async Task<double> MeasureBackdoorAsync(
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
