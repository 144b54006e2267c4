using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Console.Models;

/// <summary>A model's activity in the last few minutes, across all silos.</summary>
/// <param name="Alerts">The active alerts, or null if there are none.</param>
/// <param name="Problem">The reason a version is not loaded, or null if there is no problem.</param>
public sealed record ModelActivity(
    string Model,
    RecentCalls Calls,
    ActiveAlerts? Alerts,
    string? Problem
)
{
    // A small failure rate is normal.
    private const double FailureRateThreshold = 0.01;

    public long Count => Calls.Answered.Count + Calls.Failed;

    /// <summary>The fraction of calls that failed, from 0 to 1.</summary>
    public double FailedShare => Count == 0 ? 0 : (double)Calls.Failed / Count;

    /// <summary>Whether more requests fail than is normal.</summary>
    public bool IsFailing => FailedShare >= FailureRateThreshold;

    /// <summary>Whether so many requests are invalid that their callers need attention.</summary>
    public bool IsRejecting =>
        Calls.Rejected
        >= Math.Max(Rejections.MinCount, Rejections.AlertFraction * (Count + Calls.Rejected));

    /// <summary>Whether the model needs attention.</summary>
    public bool HasProblems =>
        Alerts is not null || Problem is not null || IsFailing || IsRejecting;
}
