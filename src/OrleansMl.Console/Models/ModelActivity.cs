using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Console.Models;

/// <summary>What a model did in the last minutes, over all silos.</summary>
/// <param name="Model">Its name.</param>
/// <param name="Calls">Its calls.</param>
/// <param name="Alerts">Its alerts that stand; null: none does.</param>
/// <param name="Problem">Why a version of it is not loaded; null: nothing is wrong.</param>
public sealed record ModelActivity(
    string Model,
    RecentCalls Calls,
    StandingAlerts? Alerts,
    string? Problem
)
{
    // A few failures among many calls are every cluster's life.
    private const double Worrying = 0.01;

    /// <summary>All its calls.</summary>
    public long Count => Calls.Answered.Count + Calls.Failed;

    /// <summary>The share that failed, 0 to 1.</summary>
    public double FailedShare => Count == 0 ? 0 : (double)Calls.Failed / Count;

    /// <summary>Whether more requests fail than is normal.</summary>
    public bool IsFailing => FailedShare >= Worrying;

    /// <summary>Whether somebody should look at it.</summary>
    public bool IsTroubled => Alerts is not null || Problem is not null || IsFailing;
}
