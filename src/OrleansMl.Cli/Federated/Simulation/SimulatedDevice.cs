using OrleansMl.Client.Federated;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>One device of a local simulation, which checks in with an app's session.</summary>
/// <param name="number">The zero-based device number.</param>
/// <param name="session">An already registered session.</param>
/// <param name="trainings">The training of all devices.</param>
/// <param name="sleep">Decides how long the device sleeps; null if it skips its waits.</param>
/// <param name="record">Receives each task's outcome and round.</param>
internal sealed class SimulatedDevice(
    int number,
    DeviceSession session,
    DeviceTrainings trainings,
    SimulatedSleep? sleep,
    Action<DeviceOutcome, int> record
)
{
    // This device's update may end the job, so keep waiting this long for its outcome.
    private static readonly TimeSpan FinalResponseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The last round in which the device received a task, or 0 if none.</summary>
    public int LastRound { get; private set; }

    /// <summary>The last round in which the device trains or has had its update accepted, or 0 if none.</summary>
    public int LastTrainingRound { get; private set; }

    /// <summary>Requests one task and runs it.</summary>
    /// <param name="begun">Completed when the device receives a task.</param>
    /// <returns>The delay before the next attempt.</returns>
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
        cancellationToken.ThrowIfCancellationRequested();

        var retryAfter = TimeSpan.Zero;
        var trainedBefore = LastTrainingRound;
        var outcome = await trainings.TakePartAsync(number, CheckInAsync, cancellationToken);
        if (outcome is not { Accepted: true })
            LastTrainingRound = trainedBefore;
        if (outcome is not null && sleep?.HadTask(LastRound) is not true)
            record(outcome, LastRound);

        if (sleep is null)
            return retryAfter;
        return outcome is { DroppedOut: true }
            ? sleep.AfterTask(LastRound)
            : sleep.After(retryAfter);

        async Task<RoundOutcome> CheckInAsync(LocalTraining training)
        {
            var response = await session.TakePartAsync(
                async (task, token) =>
                {
                    LastRound = task.Round;
                    if (task.Plan.Measure is null)
                        LastTrainingRound = task.Round;
                    begun?.TrySetResult();
                    var update = await training(task, token);
                    isSending = true;
                    return update;
                },
                end.Token
            );
            retryAfter = response.RetryAfter;
            return response;
        }
    }
}
