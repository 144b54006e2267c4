using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;
using OrleansMl.Updates.Safetensors;
using Polly;

namespace OrleansMl.Hosting.Training;

/// <summary>
/// Reports an attempt's progress to its run, tagged with the attempt number and retried until accepted. Artifacts are stored durably before
/// they are reported.
/// </summary>
internal sealed partial class AttemptReporter
{
    private readonly SupervisorServices _services;
    private readonly TrainingRunId _run;
    private readonly int _attempt;
    private readonly ITrainingRunGrain _grain;
    private readonly ResiliencePipeline _retry;
    private readonly ILogger _logger;

    public AttemptReporter(SupervisorServices services, AttemptAssignment assignment)
    {
        _services = services;
        _logger = services.Logger;
        _run = assignment.Run;
        _attempt = assignment.Attempt;
        _grain = services.Runs.Get(_run);
        _retry = ReportRetry.Create(
            TimeSpan.FromSeconds(services.Options.ReportRetryTimeoutSeconds),
            services.Time,
            services.Disks.RecordDiskFull,
            (number, e) => LogRetry(_run, _attempt, number + 1, e.Message)
        );
    }

    /// <summary>Reports the mailbox's contents until it is completed and empty, or the run accepts no more.</summary>
    public async Task<AttemptDirective> PumpAsync(
        AttemptMailbox mailbox,
        Action<AttemptDirective> onDirective,
        CancellationToken cancellationToken
    )
    {
        var directive = AttemptDirective.Continue;
        while (await mailbox.TakeAsync(cancellationToken) is { } batch)
        {
            directive = await CallRunAsync(batch, cancellationToken);
            if (directive != AttemptDirective.Continue)
                onDirective(directive);
            if (directive == AttemptDirective.Stale)
                return directive;
        }
        return directive;
    }

    /// <summary>Stores the model's files and delivers the result.</summary>
    public async Task<AttemptDirective> CompleteAsync(
        TrainingOutcome outcome,
        CancellationToken cancellationToken
    )
    {
        using var writes = new ArtifactWriteScope();

        var result = await StoreAsync(outcome, cancellationToken);
        var directive = await CallAsync(
            token => _grain.CompleteAsync(result, token),
            cancellationToken
        );
        LogCompleted(_run, _attempt, result.Onnx, result.Weights, directive);
        return directive;
    }

    /// <summary>Stores and registers an intermediate model while the attempt continues.</summary>
    public async Task PublishAsync(TrainingOutcome outcome, CancellationToken cancellationToken)
    {
        using var writes = new ArtifactWriteScope();

        var result = await StoreAsync(outcome, cancellationToken);
        await CallAsync(token => _grain.PublishAsync(result, token), cancellationToken);
    }

    /// <summary>Reports that the attempt ended without a model.</summary>
    public async Task EndAsync(
        AttemptOutcome outcome,
        string error,
        IReadOnlyList<string> logTail,
        CancellationToken cancellationToken
    )
    {
        var end = new AttemptEnd
        {
            Attempt = _attempt,
            Outcome = outcome,
            Error = error,
            LogTail = logTail,
        };
        await _retry.ExecuteAsync(
            async token => await _grain.EndAttemptAsync(end, token),
            cancellationToken
        );
    }

    /// <summary>Gets an artifact as a local file, with the same retry policy as reports.</summary>
    public async Task<IArtifactLease> AcquireAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    ) =>
        await _retry.ExecuteAsync(
            async token => await _services.Local.AcquireAsync(id, token),
            cancellationToken
        );

    private async Task<AttemptDirective> CallRunAsync(
        AttemptMailbox.Batch batch,
        CancellationToken cancellationToken
    )
    {
        // The attempt's own scope would keep replaced checkpoints from being collected while it runs.
        using var writes = new ArtifactWriteScope();

        var directive = AttemptDirective.Continue;
        if (batch.Progress is { } progress)
        {
            var report = new AttemptReport
            {
                Attempt = _attempt,
                Progress = progress,
                Points = batch.Points,
                Diagnostics = await StoreAsync(batch.Diagnostics, cancellationToken),
            };
            directive = await CallAsync(
                token => _grain.ReportAsync(report, token),
                cancellationToken
            );
        }
        if (batch.Checkpoint is { } checkpoint && directive != AttemptDirective.Stale)
            directive = await StoreAsync(checkpoint, cancellationToken);
        return directive;
    }

    private async Task<AttemptDirective> StoreAsync(
        WorkerCheckpoint checkpoint,
        CancellationToken cancellationToken
    )
    {
        var started = _services.Time.GetTimestamp();
        var info = await PutAsync(checkpoint.Path, cancellationToken);
        var reference = new CheckpointReference
        {
            Artifact = info.Id,
            Step = checkpoint.Step,
            Bytes = info.Bytes,
            CreatedAt = _services.Time.GetUtcNow(),
        };
        var directive = await CallAsync(
            token => _grain.ReportCheckpointAsync(_attempt, reference, token),
            cancellationToken
        );
        File.Delete(checkpoint.Path);
        SiloTelemetry.CheckpointBytes.Add(info.Bytes);
        SiloTelemetry.CheckpointSeconds.Record(_services.Time.GetElapsedTime(started).TotalSeconds);
        LogCheckpoint(_run, _attempt, checkpoint.Step, info.Id, directive);
        return directive;
    }

    private async Task<TrainingDiagnostics?> StoreAsync(
        DiagnosticsUpdate? update,
        CancellationToken cancellationToken
    ) =>
        update?.HistoryPath is { } path
            ? update.Diagnostics with
            {
                History = (await PutAsync(path, cancellationToken)).Id,
            }
            : update?.Diagnostics;

    private async Task<ArtifactInfo> PutAsync(string path, CancellationToken cancellationToken) =>
        await PutAsync(path, _services.Store.PutAsync, cancellationToken);

    private async Task<ArtifactInfo> PutAsync(
        string path,
        Func<Stream, CancellationToken, Task<ArtifactInfo>> put,
        CancellationToken cancellationToken
    ) =>
        await _retry.ExecuteAsync(
            async token =>
            {
                await using var file = File.OpenRead(path);
                return await put(file, token);
            },
            cancellationToken
        );

    private async Task<AttemptResult> StoreAsync(
        TrainingOutcome outcome,
        CancellationToken cancellationToken
    )
    {
        var onnx = await PutAsync(
            outcome.OnnxPath,
            _services.Store.PutModelAsync,
            cancellationToken
        );
        var weights = await PutAsync(outcome.WeightsPath, cancellationToken);
        var golden =
            outcome.GoldenPath.Length == 0
                ? null
                : await PutAsync(outcome.GoldenPath, cancellationToken);
        return new AttemptResult
        {
            Attempt = _attempt,
            Onnx = onnx.Id,
            Weights = weights.Id,
            Signature = outcome.Signature
                ?? throw new WorkerProtocolException(
                    "The training worker's result has no model signature (inputs and outputs)."
                ),
            Evaluations = outcome.Evaluations,
            Progress = outcome.Progress
                ?? throw new WorkerProtocolException(
                    "The training worker's result has no 'progress' field."
                ),
            TrainingSeconds = outcome.TrainingSeconds,
            Golden = golden?.Id,
            Judged = await StoreJudgedAsync(outcome.JudgedPath, cancellationToken),
            Notes = outcome.Notes,
            Warnings = outcome.Warnings,
        };
    }

    private async Task<JudgedFit?> StoreJudgedAsync(
        string path,
        CancellationToken cancellationToken
    ) =>
        path.Length == 0
            ? null
            : new()
            {
                Rows = ReadJudged(path).Rows.Length,
                Predictions = (await PutAsync(path, cancellationToken)).Id,
            };

    private async Task<AttemptDirective> CallAsync(
        Func<CancellationToken, Task<AttemptDirective>> call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await _retry.ExecuteAsync(async token => await call(token), cancellationToken);
        }
        catch (Contracts.StaleAttemptException)
        {
            return AttemptDirective.Stale;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run}, attempt {Attempt}: a report failed, retrying (try {Try}): {Error}"
    )]
    private partial void LogRetry(TrainingRunId run, int attempt, int @try, string error);

    [LoggerMessage(
        LogLevel.Information,
        "Run {Run}, attempt {Attempt}: checkpoint of step {Step} is {Artifact}: {Directive}"
    )]
    private partial void LogCheckpoint(
        TrainingRunId run,
        int attempt,
        long step,
        ArtifactId artifact,
        AttemptDirective directive
    );

    [LoggerMessage(
        LogLevel.Information,
        "Run {Run}, attempt {Attempt}: delivered model {Onnx} with weights {Weights}: {Directive}"
    )]
    private partial void LogCompleted(
        TrainingRunId run,
        int attempt,
        ArtifactId onnx,
        ArtifactId weights,
        AttemptDirective directive
    );

    private static JudgedPredictions ReadJudged(string path)
    {
        var file = SafetensorsFile.Read(path);
        return JudgedPredictions.Of(file.Tensors, file.Metadata);
    }
}
