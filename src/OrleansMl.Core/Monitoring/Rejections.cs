using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring;

/// <summary>Counts rejected requests by their reason, and raises an alert if they are many.</summary>
public static class Rejections
{
    /// <summary>The fewest rejections that are a problem.</summary>
    public const int MinCount = 5;

    /// <summary>The fraction of rejected requests from which a model needs attention.</summary>
    public const double AlertFraction = 0.1;

    /// <summary>The reason of the rejections that have no more specific one.</summary>
    public const string InvalidRequest = "invalid_request";

    // Callers choose the names of unknown inputs.
    private const int MaxReasons = 16;
    private const int MaxNameLength = 100;
    private const int MinRequestsToClear = 20;
    private const double CriticalFraction = 0.5;

    /// <summary>Describes one rejected request. It holds none of the request's values.</summary>
    public static RejectionCount Of(InvalidInputException error) =>
        new()
        {
            Reason = error.Cause ?? InvalidRequest,
            Input = error.Input is { } name
                ? string.Concat(
                    name.EnumerateRunes()
                        .Where(rune => !System.Text.Rune.IsControl(rune))
                        .Take(MaxNameLength)
                )
                : null,
            Requests = 1,
        };

    /// <summary>Counts the rejected rows of a table.</summary>
    public static IEnumerable<RejectionCount> Of(IEnumerable<CellNote> rows) =>
        rows.CountBy(row => (row.Column, row.IsMissing))
            .Select(same => new RejectionCount
            {
                Reason = same.Key.IsMissing ? ErrorCauses.MissingValue : ErrorCauses.InvalidValue,
                Input = same.Key.Column is "" ? null : same.Key.Column,
                Rows = same.Value,
            });

    /// <summary>Adds counts. Beyond a limit, the rarest lose their input.</summary>
    public static IReadOnlyList<RejectionCount>? Add(
        IReadOnlyList<RejectionCount>? first,
        IReadOnlyList<RejectionCount>? second
    )
    {
        if (first is null || second is null)
            return first ?? second;

        var all = Sum(first.Concat(second));
        return all.Count <= MaxReasons
            ? all
            : Sum(
                all.Select(
                    (count, rank) => rank < MaxReasons / 2 ? count : count with { Input = null }
                )
            );
    }

    /// <summary>Returns a reason as a clause.</summary>
    public static string Describe(RejectionCount count)
    {
        var input = count.Input is null ? "an input" : $"'{count.Input}'";
        return count.Reason switch
        {
            ErrorCauses.MissingValue => $"{input} is missing",
            ErrorCauses.InvalidValue => $"{input} has an invalid value",
            ErrorCauses.UnknownInput => $"{input} is unknown to the model",
            ErrorCauses.NonFinitePrediction => "the prediction is not a finite number",
            _ => "the request is invalid",
        };
    }

    /// <summary>Adds a window to those that were too small, and returns the alerts that should be active.</summary>
    /// <param name="active">The version's active alerts of this kind.</param>
    public static (InputWatchState State, IReadOnlyList<AlertSnapshot> Alerts) Check(
        InputWatchState state,
        VersionProfile profile,
        WindowCounts window,
        IReadOnlyList<AlertSnapshot> active,
        DateTimeOffset now
    )
    {
        var own = window with { Features = [], Sample = null };
        var pooled = state.Requests is { } earlier ? WatchCounts.Add(earlier, own) : own;
        var since = state.RejectedSince
            ?? (window.Rejections is null ? null : profile.BeginOf(window.Window));
        var counts = pooled.Rejections ?? [];
        var requests = pooled.Calls + counts.Sum(count => count.Requests);
        var rows = pooled.Rows + counts.Sum(count => count.Rows);

        // An active alert is kept down to half the threshold, so that it does not flap.
        var reasons = counts
            .Where(count =>
                Exceeds([count], Find(count) is null ? AlertFraction : AlertFraction / 2)
            )
            .ToList();
        if (
            reasons.Count == 0
            && Exceeds(counts, active.Count == 0 ? AlertFraction : AlertFraction / 2)
        )
            reasons = [counts.FirstOrDefault(count => Find(count) is not null) ?? counts[0]];
        if (reasons.Count == 0 && Math.Max(requests, rows) < MinRequestsToClear)
            return (state with { Requests = pooled, RejectedSince = since }, active);

        return (state with { Requests = null, RejectedSince = null }, [.. reasons.Select(ToAlert)]);

        AlertSnapshot? Find(RejectionCount count) =>
            active.FirstOrDefault(alert =>
                alert.Cause == count.Reason && alert.Feature == count.Input
            );

        double FractionOf(IReadOnlyList<RejectionCount> some) =>
            Math.Max(
                (double)some.Sum(count => count.Requests) / Math.Max(1, requests),
                (double)some.Sum(count => count.Rows) / Math.Max(1, rows)
            );

        bool Exceeds(IReadOnlyList<RejectionCount> some, double fraction) =>
            some.Sum(count => count.Requests + count.Rows) >= MinCount
            && FractionOf(some) >= fraction;

        AlertSnapshot ToAlert(RejectionCount count, int position)
        {
            var fraction = FractionOf([count]);
            var subject =
                count.Requests >= count.Rows
                    ? Invariant($"{count.Requests:N0} of {requests:N0} requests")
                    : Invariant($"{count.Rows:N0} of {rows:N0} rows");
            var alert = Find(count)
                ?? DiagnosedAlerts.Create(
                    profile.Version,
                    AlertKinds.Rejections,
                    Invariant($"{position}"),
                    since!.Value,
                    now
                );
            return alert with
            {
                Cause = count.Reason,
                Feature = count.Input,
                Inputs = count.Input is null ? null : [count.Input],
                Message =
                    $"{subject} were rejected and got no prediction, because {Describe(count)}.",
                Value = fraction,
                Bound = AlertFraction,
                Fraction = fraction,
                Until = profile.BeginOf(window.Window + 1),
                IsEffectMeasured = true,
                Severity =
                    fraction >= CriticalFraction
                        ? AlertSeverities.Critical
                        : AlertSeverities.Warning,
            };
        }
    }

    private static List<RejectionCount> Sum(IEnumerable<RejectionCount> counts) =>
        [
            .. counts
                .GroupBy(count => (count.Reason, count.Input))
                .Select(same =>
                    same.First() with
                    {
                        Requests = same.Sum(count => count.Requests),
                        Rows = same.Sum(count => count.Rows),
                    }
                )
                .OrderByDescending(count => count.Requests + count.Rows)
                .ThenBy(count => count.Input, StringComparer.Ordinal),
        ];
}
