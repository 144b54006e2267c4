using System.Net;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Typed;

internal sealed partial class Predictor<TRow, TLabel>
{
    private readonly UnknownKeyLog _unknownKeys = new(logger, name, TimeProvider.System);
    private int _hasLoggedMismatch;

    public async Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(actual);
        var id = PredictionIds.Parse(predictionId, name).Id;
        var binding = await BindForOutcomeAsync(id.Version, cancellationToken);
        var outcome = OutcomeReports.Of(actual, binding.Labels.IsRegression);
        return await ReportOutcomeAsync(
            predictionId,
            outcome with
            {
                LabelName = binding.Labels.LabelName,
            },
            cancellationToken
        );
    }

    public async Task<bool> ReportOutcomeAsync(
        string? predictionId,
        OutcomeReport outcome,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(outcome);
        var (id, row) = PredictionIds.Parse(predictionId, name);
        var identified = outcome with
        {
            Id = outcome.Id ?? predictionId,
            Prediction = id,
            Row = row,
        };
        return await ReportAsync(predictionId!, identified, cancellationToken);
    }

    public Task<bool> ReportUnobservableAsync(
        string? predictionId,
        CancellationToken cancellationToken = default
    ) =>
        ReportOutcomeAsync(
            predictionId,
            new OutcomeReport { Unobservable = true },
            cancellationToken
        );

    public async Task<bool> ReportOutcomeByKeyAsync(
        object key,
        TLabel actual,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(actual);
        var text = OutcomeReports.FormatKey(key);
        var binding = (_current ?? await SelectAsync(cancellationToken)).Binding;
        var outcome = OutcomeReports.Of(actual, binding.Labels.IsRegression);
        return await ReportByKeyAsync(outcome with { Key = text }, cancellationToken);
    }

    public async Task<bool> ReportUnobservableByKeyAsync(
        object key,
        CancellationToken cancellationToken = default
    ) =>
        await ReportByKeyAsync(
            new() { Key = OutcomeReports.FormatKey(key), Unobservable = true },
            cancellationToken
        );

    public async Task<RetrainingStatus> RetrainAsync(CancellationToken cancellationToken = default)
    {
        var started = await cluster.RetrainAsync(name, cancellationToken);
        if (
            started.Run is { } run
            && await cluster.WaitForCycleAsync(name, run, cancellationToken)
                is { Phase: not WorkPhase.Succeeded } task
        )
            throw new OrleansMlException(
                HttpStatusCode.OK,
                OrleansMlErrorCodes.TaskFailed,
                $"The cycle '{run}' of the model '{name}' ended as {task.Phase}. {task.Error}".TrimEnd()
            );

        var status = await cluster.GetRetrainingAsync(name, cancellationToken);
        (Calibration ?? Rule?.Status)?.Set(status);
        return status;
    }

    private async Task<bool> ReportByKeyAsync(
        OutcomeReport outcome,
        CancellationToken cancellationToken
    )
    {
        // A key may be a person's, so it is not logged.
        if (await ReportAsync("by key", outcome, cancellationToken))
            return true;

        // The model may have got its key after this predictor read its description, so that no request had it.
        _current = null;
        _versions.Clear();
        return false;
    }

    private async Task<bool> ReportAsync(
        string id,
        OutcomeReport outcome,
        CancellationToken cancellationToken
    )
    {
        var isJoined =
            outcome is not { Label: null, Actual: null, Spans: null, Unobservable: false };
        if (isJoined && outcome.LabelName is null && label is not null)
            outcome = outcome with { LabelName = await FindLabelNameAsync(cancellationToken) };

        var result = await cluster.ReportAsync(name, outcome, cancellationToken);
        if (result.Late == 0 && (!isJoined || result.Quality?.Unknown == 0))
            return true;

        if (outcome.Key is { } key && result is { Late: 0, Quality.Warning: null })
        {
            _unknownKeys.Add(key);
            return false;
        }

        // After a change of the label, this happens for as long as earlier cases are open.
        if (result.Quality?.Mismatched > 0 && Interlocked.Exchange(ref _hasLoggedMismatch, 1) == 1)
            return false;

        LogNotJoined(
            logger,
            id,
            name,
            result.Late > 0
                ? "it is older than traffic.feedbackWindowSeconds, or than the waiting time of continuous training"
                : result.Quality?.Warning ?? "its prediction was not stored"
        );
        return false;
    }

    private async ValueTask<string?> FindLabelNameAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (_current ?? await SelectAsync(cancellationToken)).Binding.Labels.LabelName;
        }
        catch (InvalidInputException)
        {
            // No version fits the class, which a report does not need.
            return label?.Column;
        }
    }

    private async ValueTask<Binding> BindForOutcomeAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await BindAsync(version, cancellationToken);
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or OrleansMlException { Code: OrleansMlErrorCodes.NotFound }
            )
        {
            // A silo with another class made the prediction, or its version was deleted while the outcome was pending.
            return (_current ?? await SelectAsync(cancellationToken)).Binding;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The outcome of prediction {Id} of model {Model} was not counted, because {Reason}"
    )]
    private static partial void LogNotJoined(
        ILogger logger,
        string id,
        string model,
        string reason
    );
}
