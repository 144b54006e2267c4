using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Parsing;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Validates and classifies feedback outcomes.</summary>
public static class FeedbackRules
{
    /// <summary>The maximum number of outcomes per request.</summary>
    public const int MaxOutcomes = 1000;

    private const int MaxIdLength = 200;
    private const int MaxLabelLength = 1_000;
    private const int MaxRow = 9_999;
    private const int MaxSpans = 1_000;
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    /// <summary>Checks outcomes; those that are too late are left out and counted.</summary>
    /// <param name="canaryStep">The step of a running canary, in which an outcome without a prediction ID counts.</param>
    /// <param name="period">How long outcomes are accepted; null for the policy's feedback window.</param>
    /// <param name="truthPeriod">How long ground truth is accepted; null for the same.</param>
    /// <exception cref="InvalidInputException">An outcome is invalid. The message gives its index.</exception>
    /// <exception cref="NotFoundException">An outcome refers to a version that does not exist.</exception>
    public static CheckedFeedback Check(
        IReadOnlyList<OutcomeReport> outcomes,
        TrafficPolicy policy,
        long experiment,
        int latestVersion,
        DateTimeOffset now,
        int? canaryStep = null,
        TimeSpan? period = null,
        TimeSpan? truthPeriod = null
    )
    {
        ArgumentNullException.ThrowIfNull(outcomes);
        ArgumentNullException.ThrowIfNull(policy);
        if (outcomes.Count is < 1 or > MaxOutcomes)
            throw new InvalidInputException(
                $"outcomes: expected 1 to {MaxOutcomes} outcomes, got {outcomes.Count}."
            );
        List<FeedbackEntry> entries = [];
        List<GroundTruthOutcome> truths = [];
        var late = 0;
        var unknownKeys = 0;
        var oldest = now - (period ?? TimeSpan.FromSeconds(policy.FeedbackWindowSeconds));
        var oldestTruth = now - truthPeriod ?? oldest;
        for (var i = 0; i < outcomes.Count; i++)
        {
            // A key that was found has got its prediction.
            if (outcomes[i] is { Key: not null, Prediction: null or { IsNone: true } })
            {
                unknownKeys++;
                continue;
            }

            var entry = Check(outcomes[i], Invariant($"outcomes[{i}]"), policy, experiment, now);
            if (entry.Version > latestVersion)
                throw new NotFoundException(
                    Invariant(
                        $"outcomes[{i}]: version {entry.Version} does not exist; the latest is {latestVersion}."
                    )
                );
            var isValueLate = outcomes[i].Value is not null && entry.PredictedAt < oldest;
            if (isValueLate || entry.PredictedAt < oldestTruth)
                late++;
            if (entry.PredictedAt < oldestTruth)
                continue;
            if (outcomes[i].Value is not null && !isValueLate)
                entries.Add(
                    entry with
                    {
                        IsCorrection = outcomes[i].Correction,
                        CanaryStep = outcomes[i].Prediction is { IsNone: false } id
                            ? CanarySteps.Find(id)
                            : canaryStep,
                    }
                );
            if (ReadGroundTruth(outcomes[i], Invariant($"outcomes[{i}]")) is { } truth)
                truths.Add(truth);
        }
        return new CheckedFeedback(entries, truths, late) { UnknownKeys = unknownKeys };
    }

    private static FeedbackEntry Check(
        OutcomeReport? outcome,
        string place,
        TrafficPolicy policy,
        long experiment,
        DateTimeOffset now
    )
    {
        if (outcome is null)
            throw new InvalidInputException($"{place}: expected an object, got null.");
        if (outcome is { Unobservable: true } and not { Label: null, Actual: null, Spans: null })
            throw new InvalidInputException(
                $"{place}: expected either 'unobservable' or the ground truth, not both."
            );
        if (outcome is { Value: null, Label: null, Actual: null, Spans: null, Unobservable: false })
            throw new InvalidInputException(
                $"{place}: expected an outcome in the field 'value', or the ground truth in the field 'label', 'actual' or 'spans'."
            );
        // A quality-only outcome contributes no value here.
        var value = outcome.Value ?? 0;
        if (!double.IsFinite(value))
            throw new InvalidInputException(
                Invariant($"{place}.value: expected a finite number, got {value}.")
            );
        if (policy.Outcome == OutcomeKind.Binary && value is not (0 or 1))
            throw new InvalidInputException(
                Invariant(
                    $"{place}.value: expected 0 or 1, got {value}. This model's outcomes are configured as binary. To report other numbers, set the serving policy's traffic.outcome to 'number'."
                )
            );
        CheckText(outcome.Id, MaxIdLength, $"{place}.id");
        if (outcome.Prediction is { IsNone: false } prediction)
        {
            if (outcome.Version is { } other && other != prediction.Version)
                throw new InvalidInputException(
                    Invariant(
                        $"{place}: the outcome specifies model version {other}, but prediction {prediction} was made by a different version."
                    )
                );
            var at = DateTimeOffset.FromUnixTimeMilliseconds(prediction.Milliseconds);
            if (prediction.Experiment > experiment || at > now + ClockSkew)
                throw new InvalidInputException(
                    $"{place}.prediction: {prediction} is not a prediction ID from this model. The ID contains an unknown experiment number or a future timestamp. Send the ID exactly as the X-Prediction-Id header returned it."
                );
            return new FeedbackEntry(
                outcome.Id
                    ?? (
                        outcome.Row == 0
                            ? prediction.ToString()
                            : Invariant($"{prediction}/{outcome.Row}")
                    ),
                prediction.Version,
                prediction.Experiment,
                value,
                at
            );
        }
        if (outcome is not { Version: { } version, Id: { } id })
            throw new InvalidInputException(
                $"{place}: expected a prediction ID in the field 'prediction'. If you have none, specify both 'version' (the model version) and 'id' (a unique ID for this outcome)."
            );
        return version >= 1
            ? new FeedbackEntry(id, version, experiment, value, now)
            : throw new InvalidInputException(
                Invariant($"{place}.version: expected an integer of at least 1, got {version}.")
            );
    }

    private static void CheckText(string? text, int max, string place)
    {
        if (text is not null && TextLimit.FindProblem(text, max) is { } problem)
            throw new InvalidInputException($"{place}: {problem}");
    }

    private static GroundTruthOutcome? ReadGroundTruth(OutcomeReport outcome, string place)
    {
        if (outcome is { Label: null, Actual: null, Spans: null, Unobservable: false })
            return null;
        if (outcome.Prediction is not { IsNone: false } prediction)
            throw new InvalidInputException(
                $"{place}: 'label' and 'actual' require the prediction ID (X-Prediction-Id), which links the ground truth to its prediction."
            );
        if (outcome is { Spans: not null } and not { Label: null, Actual: null })
            throw new InvalidInputException(
                $"{place}: expected 'spans' without 'label' and 'actual'."
            );
        if (outcome is { Label: not null, Actual: not null })
            throw new InvalidInputException(
                $"{place}: expected either 'label' or 'actual', not both."
            );
        CheckText(outcome.Query, MaxIdLength, $"{place}.query");
        CheckText(outcome.Label, MaxLabelLength, $"{place}.label");
        CheckText(outcome.LabelName, MaxLabelLength, $"{place}.labelName");
        if (outcome.Actual is { } actual && !double.IsFinite(actual))
            throw new InvalidInputException(
                Invariant($"{place}.actual: expected a finite number, got {actual}.")
            );
        if (outcome is { Key: null, Row: < 0 or > MaxRow })
            throw new InvalidInputException(
                Invariant(
                    $"{place}.row: expected a row index from 0 to {MaxRow}, got {outcome.Row}."
                )
            );
        return new GroundTruthOutcome(
            prediction.ToString(),
            outcome.Row,
            prediction.Version,
            DateTimeOffset.FromUnixTimeMilliseconds(prediction.Milliseconds),
            outcome.Label ?? FormatSpans(outcome, place),
            outcome.Actual
        )
        {
            Query = outcome.Query,
            HasSpans = outcome.Spans is not null,
            IsCorrection = outcome.Correction,
            Key = outcome.Key,
            ReportId = outcome.Id,
            LabelName = outcome.LabelName,
        };
    }

    /// <summary>Writes spans as a dataset's column holds them.</summary>
    private static string? FormatSpans(OutcomeReport outcome, string place)
    {
        if (outcome.Spans is not { } spans)
            return null;
        if (spans.Count > MaxSpans)
            throw new InvalidInputException(
                $"{place}.spans: expected at most {MaxSpans} spans, got {spans.Count}."
            );
        foreach (var (index, span) in spans.Index())
        {
            if (span is null || span.Start < 0 || span.End <= span.Start)
                throw new InvalidInputException(
                    Invariant(
                        $"{place}.spans[{index}]: expected 0 <= start < end, got {(span is null ? "null" : Invariant($"{span.Start} and {span.End}"))}."
                    )
                );
            CheckText(span.Label ?? "", MaxIdLength, Invariant($"{place}.spans[{index}].label"));
        }
        return JsonSerializer.Serialize(
            spans.Select(span => new object[] { span.Start, span.End, span.Label })
        );
    }
}
