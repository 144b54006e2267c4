using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Graphs;
using OrleansMl.Devices.Inputs;
using OrleansMl.Devices.Models;
using OrleansMl.Devices.Providers;
using static System.FormattableString;

namespace OrleansMl.Devices;

/// <summary>Runs a device's check-ins in one job. Downloads and checks come first, so that a device does not occupy a place in a round that it cannot fill.</summary>
internal sealed class Participation(
    string job,
    DeviceOptions options,
    DeviceFolder folder,
    Provider? provider
) : IDisposable
{
    private static readonly TimeSpan RoundPoll = TimeSpan.FromSeconds(3);

    private readonly JobModel _model = new(job, folder);
    private (DeviceFile File, GraphModel Model)? _graphs;

    /// <summary>The round that accepted this device's update, until it is known to have finished.</summary>
    private int? _openRound;

    public string Job => job;

    /// <summary>Whether the app predicts with the job's model, instead of an alias's version.</summary>
    public bool NeedsFinalModel { get; init; }

    /// <summary>Sends the stored update. Returns null if there is none.</summary>
    public async Task<RoundOutcome?> ResumeAsync(
        DeviceSession session,
        CancellationToken cancellationToken
    )
    {
        var resumed = await session.ForJob(job).ResumeAsync(cancellationToken);
        return resumed?.Refusal is UpdateRefusals.RoundClosed or OrleansMlErrorCodes.Conflict
            ? resumed with
            {
                RetryAfter = TimeSpan.Zero,
            }
            : resumed;
    }

    /// <exception cref="NotSupportedException">The device cannot run the job.</exception>
    public async Task<RoundOutcome> TakePartAsync(
        DeviceSession session,
        DeviceExamples examples,
        TimeSpan wait,
        Interruption interruption
    )
    {
        var token = interruption.Token;
        var downloads = new JobDownloads(session, job, folder.Cache, interruption);
        try
        {
            var current = await downloads.GetModelAsync();
            if (current.Round >= _openRound)
                _openRound = null;
            if (current.Ended)
                return await EndAsync(downloads, current, token);

            var request = new CheckInRequest { WaitSeconds = (int)Math.Ceiling(wait.TotalSeconds) };
            var outcome = current.CollectsStatistics
                ? await CountAsync(session, request, examples, interruption)
                : await OfferAsync(session, request, current, examples, interruption);
            return !outcome.Accepted && await downloads.GetModelAsync() is { Ended: true } last
                ? await EndAsync(downloads, last, token)
                : outcome;
        }
        catch (OrleansMlException error) when (error.Code is OrleansMlErrorCodes.Conflict)
        {
            // The job ended before it had a model.
            return new RoundOutcome { Ended = true, Reason = error.Message };
        }
    }

    /// <summary>
    /// Waits as long as an outcome says, or until the job or the device's last round has ended. In a small job, the next round needs the
    /// same devices, and would stall while they wait.
    /// </summary>
    public async Task WaitAsync(
        DeviceSession? session,
        RoundOutcome outcome,
        CancellationToken cancellationToken
    )
    {
        _openRound = outcome.Round ?? _openRound;
        var interval = _openRound is null ? DeviceWaits.Pause : RoundPoll;
        var left = outcome.RetryAfter;
        for (; left > interval; left -= interval)
        {
            await Task.Delay(interval, options.TimeProvider, cancellationToken);
            if (
                session is not null
                && options.MayTrain?.Invoke() is not false
                && await HasAdvancedAsync(session, cancellationToken)
            )
                return;
        }
        await Task.Delay(left, options.TimeProvider, cancellationToken);
    }

    /// <summary>Frees the training graph's memory, but keeps the frozen encoder's outputs.</summary>
    public void Unload() => _graphs?.Model.Unload();

    public void Dispose() => _graphs?.Model.Dispose();

    private Task<RoundOutcome> CountAsync(
        DeviceSession session,
        CheckInRequest request,
        DeviceExamples examples,
        Interruption interruption
    ) =>
        examples.Training.Count == 0
            ? DeclineAsync(session, Decline.NoExamples, interruption.Token)
            : session
                .ForJob(job)
                .CountAsync(
                    request,
                    measurement => ColumnCounts.Of(measurement, examples.Training, interruption),
                    interruption.Token
                );

    /// <summary>Checks in for the work that the device and its examples allow. The cluster counts the devices that decline, for the job's operator.</summary>
    private async Task<RoundOutcome> OfferAsync(
        DeviceSession session,
        CheckInRequest request,
        CurrentModel current,
        DeviceExamples examples,
        Interruption interruption
    )
    {
        var token = interruption.Token;
        if (current.Model.Graph is { } needs && options.FindUnmetRequirement(needs) is not null)
            return await CheckInAsync(session, new CheckInRequest(), examples, interruption);

        GraphModel model;
        try
        {
            var graph = RequireSupport(current.Model);
            var downloads = new JobDownloads(session, job, folder.Cache, interruption);
            await _model.DownloadAsync(downloads, current, needsLatest: false, token);
            if (examples is { Training.Count: 0, HeldOut.Count: 0 })
                return await DeclineAsync(session, Decline.NoExamples, token);

            model = await LoadAsync(graph, token);
        }
        catch (NotSupportedException error)
        {
            return await DeclineAsync(
                session,
                new Decline(error.Message, DeviceDecline.UnsupportedModel),
                token
            );
        }

        var decline = UsableExamples.FindDecline(model, examples.Training, interruption);
        var unusable = UsableExamples.FindDecline(model, examples.HeldOut, interruption);
        if (decline is not null && unusable is not null)
            return await DeclineAsync(
                session,
                examples.Training.Count > 0 ? decline : unusable,
                token
            );

        var offered = new DeviceExamples(
            decline is null ? examples.Training : [],
            unusable is null ? examples.HeldOut : []
        );
        var outcome = await CheckInAsync(
            session,
            request with
            {
                Declined = decline?.ForCluster(),
            },
            offered,
            interruption
        );
        if (unusable is not null && examples.HeldOut.Count > 0)
            return outcome with
            {
                Warnings = [.. outcome.Warnings, $"Held-out examples: {unusable.Message}"],
            };

        return outcome.Job is null && decline is not null
            ? outcome with
            {
                Reason = decline.Message,
            }
            : outcome;
    }

    private async Task<RoundOutcome> DeclineAsync(
        DeviceSession session,
        Decline decline,
        CancellationToken cancellationToken
    ) =>
        new()
        {
            Reason = decline.Message,
            RetryAfter = await session
                .ForJob(job)
                .DeclineAsync(decline.ForCluster(), cancellationToken),
        };

    private Task<RoundOutcome> CheckInAsync(
        DeviceSession session,
        CheckInRequest request,
        DeviceExamples examples,
        Interruption interruption
    )
    {
        interruption.Check();
        request = request with
        {
            MemoryBytes = options.MemoryBytes,
            Operators = options.Operators,
            Capabilities = examples.Capabilities,
        };
        BaseWeights? weights = null;
        return session
            .ForJob(job, _graphs?.Model.Manifest.Targets)
            .TakePartAsync(request, GetWeightsAsync, TrainAsync, interruption.Token);

        Task<byte[]> GetWeightsAsync(CheckInResponse task)
        {
            interruption.Check();
            if (RequireSupport(task.Plan!.Model).Manifest != _graphs?.File)
                throw new OrleansMlException(
                    $"The graph of job '{job}' changed during the check-in."
                );
            if ((task.Plan.Measure is null ? examples.Training : examples.HeldOut).Count == 0)
                throw new NotSupportedException(
                    "The device no longer has usable examples for its task."
                );

            weights = task.Base;
            var downloads = new JobDownloads(session, job, folder.Cache, interruption);
            return _model.GetWeightsAsync(session.Connection, downloads, task, interruption.Token);
        }

        async Task<LocalUpdate> TrainAsync(LocalTask task, CancellationToken token)
        {
            var checkpoint = await TaskCheckpoint.OpenAsync(
                folder,
                Invariant($"{job}/{task.Round}/{weights!.Sha256}"),
                options.TimeProvider,
                token
            );
            var update = await Task.Factory.StartNew(
                () => examples.Continue(_graphs!.Value.Model, task, checkpoint, interruption),
                token,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            folder.Delete(DeviceFolder.CheckpointEntry);
            return update;
        }
    }

    private async Task<bool> HasAdvancedAsync(
        DeviceSession session,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var model = await session.Connection.GetModelAsync(job, cancellationToken);
            return model.Ended || model.Round >= _openRound;
        }
        catch (OrleansMlException error)
        {
            // The next check-in reports a failure that lasts.
            return error.Code is OrleansMlErrorCodes.Conflict || DeviceErrors.IsForgotten(error);
        }
    }

    private DeviceGraph RequireSupport(DevicePlanModel model)
    {
        var graph = JobModel.GraphOf(model);
        return (options.FindUnmetRequirement(graph) ?? NativeRuntime.Failure) is { } lack
            ? throw new NotSupportedException(lack)
            : graph;
    }

    private async Task<GraphModel> LoadAsync(DeviceGraph graph, CancellationToken cancellationToken)
    {
        if (_graphs is { } loaded && loaded.File == graph.Manifest)
            return loaded.Model;

        Unload();
        var manifest = await folder.Cache.ReadManifestAsync(graph.Manifest, cancellationToken);
        var spare = options.MemoryBytes - graph.MemoryBytes ?? GraphModel.DefaultFeatureBytes;
        var model = new GraphModel(manifest, folder.Cache.Folder, options.Threads, spare)
        {
            Provider = provider,
        };
        try
        {
            model.LoadTraining();
        }
        catch
        {
            model.Dispose();
            throw;
        }

        _graphs = (graph.Manifest, model);
        return model;
    }

    private async Task<RoundOutcome> EndAsync(
        JobDownloads downloads,
        CurrentModel model,
        CancellationToken cancellationToken
    )
    {
        var reason = $"Job '{job}' has ended.";
        folder.Delete(DeviceFolder.CheckpointEntry);
        if (!NeedsFinalModel)
            return new RoundOutcome { Ended = true, Reason = reason };

        try
        {
            RequireSupport(model.Model);
            await _model.DownloadAsync(downloads, model, needsLatest: true, cancellationToken);
        }
        catch (NotSupportedException error)
        {
            reason += $" Its model was not downloaded. {error.Message}";
        }
        return new RoundOutcome { Ended = true, Reason = reason };
    }
}
