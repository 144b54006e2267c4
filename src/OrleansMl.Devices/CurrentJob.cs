using OrleansMl.Client.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Models;
using OrleansMl.Devices.Providers;

namespace OrleansMl.Devices;

/// <summary>Takes part in the job that the app named, or in whichever job trains the model that it named.</summary>
internal sealed class CurrentJob(
    string name,
    AliasVersion? alias,
    DeviceFolder folder,
    DeviceOptions options
) : IDisposable
{
    private static readonly TimeSpan AfterJob = TimeSpan.FromSeconds(1);

    private readonly Provider? _provider = options.AppendProvider is { } append
        ? new(append)
        : null;
    private Participation? _participation;

    public ProviderStatus ProviderStatus => _provider?.Status ?? new();

    public async Task<RoundOutcome> TakePartAsync(
        DeviceSession session,
        DeviceExamples examples,
        TimeSpan wait,
        Interruption interruption
    )
    {
        var token = interruption.Token;
        var previous = alias is null
            ? name
            : await folder.ReadTextAsync(DeviceFolder.JobEntry, token);
        if (previous is not null && await Join(previous).ResumeAsync(session, token) is { } resumed)
            return resumed;
        if (alias is null)
            return await Join(name).TakePartAsync(session, examples, wait, interruption);

        var current = await alias.RefreshAsync(session, examples.Training, interruption);
        if (current.Job is not { } job)
        {
            Unload();
            _participation = null;
            return new RoundOutcome
            {
                Reason = $"'{name}' has no job for this device now.",
                RetryAfter = TimeSpan.FromSeconds(current.RetryAfterSeconds),
            };
        }

        if (previous != job)
        {
            await alias.RestorePersonalAsync(current, previous, token);
            if (previous is not null)
                folder.DeleteJob(previous);
            await folder.WriteTextAsync(DeviceFolder.JobEntry, job, token);
        }

        var outcome = await Join(job).TakePartAsync(session, examples, wait, interruption);
        // The next attempt gets the job's version if it was promoted, and another job may follow.
        return outcome.Ended
            ? outcome with
            {
                Ended = false,
                RetryAfter = DeviceWaits.Jittered(AfterJob),
            }
            : outcome;
    }

    public Task WaitAsync(
        DeviceSession? session,
        RoundOutcome outcome,
        CancellationToken cancellationToken
    ) =>
        _participation?.WaitAsync(session, outcome, cancellationToken)
        ?? Task.Delay(outcome.RetryAfter, options.TimeProvider, cancellationToken);

    public void Unload() => _participation?.Unload();

    public void Dispose() => _participation?.Dispose();

    private Participation Join(string job)
    {
        if (_participation?.Job == job)
            return _participation;

        _participation?.Dispose();
        var participation = new Participation(job, options, folder, _provider)
        {
            NeedsFinalModel = alias is null,
        };
        _participation = participation;
        return participation;
    }
}
