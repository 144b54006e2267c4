using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes.Changes;
using OrleansMl.Core.Serving.Traffic;
using static System.FormattableString;

namespace OrleansMl.Services.Monitoring;

/// <summary>Joins ground truth with logged predictions.</summary>
internal sealed partial class QualityJoin(
    OutcomeRows rows,
    QualityReader reader,
    ColumnHistories histories,
    PredictionIdSigner signer,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<QualityJoin> logger
)
{
    private const string WithoutInputs =
        "Some predictions were made while continuous training was off, or it has left them out. Their outcomes count for the quality, but become no rows.";

    /// <summary>Returns the labels of all versions; null without continuous training, where a report names its version.</summary>
    public async Task<ColumnHistory?> FindHistoryAsync(
        ModelSnapshot model,
        ServingPolicy serving,
        CancellationToken cancellationToken
    ) =>
        serving.Retraining is null
            ? null
            : await histories.FindAsync(model, schema: null, cancellationToken);

    /// <summary>Joins outcomes with their predictions. Returns null if there are none, or if the model stores no predictions.</summary>
    /// <param name="isRequired">Whether an outcome has only ground truth, so that it is an error if the model cannot use any.</param>
    public async Task<JoinResult?> JoinAsync(
        string model,
        ServingPolicy serving,
        CanaryStatus? canary,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        bool isRequired,
        int latestVersion,
        ColumnHistory? history,
        CancellationToken cancellationToken
    )
    {
        var retraining = serving.Retraining;
        var versions = outcomes.Select(outcome => outcome.Version);
        var tasks = retraining is null
            ? await reader.FindTasksAsync(model, versions, cancellationToken)
            : await reader.FindRetrainedTasksAsync(
                model,
                versions,
                latestVersion,
                cancellationToken
            );
        if (
            isRequired
            && tasks.Values.FirstOrDefault(task => task.Unsupported is not null) is { } unsupported
        )
            throw new InvalidInputException(
                $"Cannot record ground truth: {unsupported.Unsupported}"
            );

        var quality = QualityPolicies.Of(serving);
        if (quality is null && isRequired)
            throw new ConflictException(
                $"Cannot record ground truth ('label' or 'actual'): the serving policy of model '{model}' has no watch.quality section. Add the watch.quality section first, or give a canary a maxQualityDrop. Alternatively, report each outcome as a number in the field 'value'."
            );
        if (quality is null || outcomes.Count == 0)
            return null;

        var labels = history ?? ColumnHistory.Of(tasks);
        outcomes =
        [
            .. outcomes.Select(outcome =>
                outcome.LabelName is { } name && !labels.Predicts(outcome.Version, name)
                    ? outcome with
                    {
                        IsMismatched = true,
                    }
                    : outcome
            ),
        ];
        var problems = outcomes.Select(FindProblem).ToList();
        var now = time.GetUtcNow();
        var usable = outcomes
            .Where(
                (outcome, index) =>
                    problems[index] is null
                    && (quality.Sample >= 1 || CallSampling.Draw(outcome.Id) < quality.Sample)
            )
            .Select(outcome => outcome.IsUnobservable ? outcome : outcome with { KnownAt = now })
            .ToList();

        var window = new QualityPeriod(QualityClock.Begin(quality, now), quality.WindowSeconds);
        var context = new JoinContext(
            model,
            window,
            tasks.ToDictionary(task => task.Key, task => task.Value.Evaluator)
        )
        {
            ExpectsInputs = retraining is { IsStopped: false },
            LabelOf = labels.LabelOf,
        };
        var statuses = await rows.JoinAsync(context, retraining, usable, cancellationToken);
        return new JoinResult
        {
            Joined = statuses.Count(status => status is JoinStatus.Joined),
            Repeated = statuses.Count(status => status is JoinStatus.Repeated),
            Corrected = statuses.Count(status => status is JoinStatus.Corrected),
            Unknown =
                outcomes.Count
                - statuses.Count(status =>
                    status
                        is not (
                            JoinStatus.Unknown
                            or JoinStatus.WithoutInputs
                            or JoinStatus.Mismatched
                        )
                ),
            Mismatched = outcomes.Count(outcome => outcome.IsMismatched),
            Warning = problems.Find(problem => problem is not null)
                ?? outcomes.Where(outcome => outcome.IsMismatched).Select(Describe).FirstOrDefault()
                ?? (statuses.Contains(JoinStatus.WithoutInputs) ? WithoutInputs : null),
        };

        string Describe(GroundTruthOutcome mismatched) =>
            Invariant(
                $"The report is about the label '{mismatched.LabelName}', but version {mismatched.Version} predicted '{labels.FindLabelColumn(mismatched.Version)}'."
            );

        bool IsSigned(PredictionId id) => signer.IsGenuine(model, id);

        string? FindProblem(GroundTruthOutcome outcome)
        {
            if (
                serving.Watch?.Quality is null
                && canary is { Phase: CanaryPhase.Promoted or CanaryPhase.RolledBack }
                && outcome.At > canary.Since
            )
                return "The canary has ended, so predictions are no longer stored. To keep measuring quality, add a watch.quality section.";
            if (serving.Watch?.Quality is null && PredictionId.Parse(outcome.Id).Experiment == 0)
                return "Predictions outside the traffic experiment are stored only with a watch.quality section.";
            return tasks.TryGetValue(outcome.Version, out var task)
                ? (
                    outcome.IsUnobservable || outcome.IsMismatched
                        ? null
                        : task.Check(outcome, IsSigned)
                )
                : Invariant($"Version {outcome.Version} was deleted.");
        }
    }

    /// <summary>Notifies the model's monitor of joined outcomes.</summary>
    public async Task ReportAsync(string model, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IModelWatchGrain>(model).OutcomesAsync(cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The outcomes are durable. Their windows are evaluated on the next feedback or query.
            LogNotifyFailed(error, model);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Outcomes of model {Model} were joined, but the model's monitor could not be notified; will retry with the next outcomes."
    )]
    private partial void LogNotifyFailed(Exception error, string model);
}
