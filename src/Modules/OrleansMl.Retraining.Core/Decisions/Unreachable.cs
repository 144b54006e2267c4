using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>The predictions that no report could reach. Their silence is no outcome, so they are not learned.</summary>
/// <param name="WithoutKey">Whether that applies to each request without a key, because outcomes are reported only by key.</param>
/// <param name="Periods">The periods whose reports matched nothing. The few that did match would be a selection, so they count too.</param>
public sealed record Unreachable(bool WithoutKey, IReadOnlyList<PredictionRange> Periods)
{
    private const string MissingKeys = "missing_keys";
    private const string UnmatchedReports = "unmatched_reports";

    public static Unreachable None { get; } = new(WithoutKey: false, []);

    /// <summary>The cause of an alert, if the fault affects predictions that are not left out yet; otherwise null.</summary>
    private string? Cause { get; init; }

    public bool Contains(DateTimeOffset predictedAt, bool lacksKey) =>
        (WithoutKey && lacksKey) || Periods.Any(period => period.Contains(predictedAt));

    /// <summary>Returns the same with the cause that some cases call for.</summary>
    /// <param name="defaultBefore">Earlier predictions have waited for the whole waiting time.</param>
    internal Unreachable Diagnose(
        IReadOnlyList<StoredCase> cases,
        DateTimeOffset defaultBefore,
        bool hasUnknownReports
    )
    {
        var open = cases.Where(each => each is { IsLeftOut: false, Case.Label: null }).ToList();

        // A young one may still get a report by its ID, unless reports are already being lost.
        var lacksKeys =
            WithoutKey
            && open.Exists(each =>
                each.LacksKey && (hasUnknownReports || each.Case.PredictedAt < defaultBefore)
            );
        return this with
        {
            Cause =
                lacksKeys ? MissingKeys
                : open.Exists(each => Contains(each.Case.PredictedAt, lacksKey: false))
                    ? UnmatchedReports
                : null,
        };
    }

    /// <summary>Returns the alert after a cycle.</summary>
    /// <param name="hasAddedRows">Whether the cycle has collected rows, which ends an incident. An idle one leaves its alert.</param>
    internal AlertSnapshot? Review(
        AlertSnapshot? active,
        ModelVersionId champion,
        RetrainingPolicy policy,
        bool hasAddedRows,
        DateTimeOffset now
    )
    {
        if (Cause is null)
            return hasAddedRows || policy.DefaultOutcome is null ? null : active;

        var alert =
            active?.Cause == Cause
                ? active
                : DiagnosedAlerts.Create(champion, AlertKinds.Retraining, Cause, now, now);
        return alert with
        {
            Cause = Cause,
            Severity = AlertSeverities.Warning,
            Until = now,
            Message =
                Cause is MissingKeys
                    ? $"Requests lack the key '{policy.Key}', so no report can reach their predictions. They get no default outcome, and are not learned."
                    : "Many reports match no prediction, while the predictions get too few. Those get no default outcome, and are not learned. Check that requests and reports spell the key alike, and report again within the waiting time.",
        };
    }
}
