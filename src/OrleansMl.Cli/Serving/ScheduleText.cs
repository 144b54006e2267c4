using System.Globalization;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Connections;
using OrleansMl.Platform;

namespace OrleansMl.Cli.Serving;

internal static class ScheduleText
{
    private const int MaxShown = 20;

    public static void Show(CliSession session, BatchScheduleSnapshot schedule)
    {
        var spec = schedule.Spec;
        session.Line(
            $"schedule {schedule.Name}, revision {schedule.Revision}: {spec.Cron} in {spec.TimeZone}{(spec.Paused ? ", paused" : "")}"
        );
        session.Line(
            $"{DescribeRequest(spec.Batch)}; overlap {Word($"{spec.Overlap}")}, misfire {Word($"{spec.Misfire}")} after {spec.MisfireAfter.TotalSeconds:0} s"
        );
        if (schedule.Next.Count > 0)
            session.Line($"next {string.Join(", ", schedule.Next.Select(t => Local(t, spec)))}");
        if (schedule.Pending is { } pending)
            session.Line($"pending: {Firing(pending)}");
        if (schedule.Firings.Count > 0)
            session.Table(
                schedule.Firings.Take(MaxShown),
                ("due", f => Local(f.Due, spec)),
                ("outcome", f =>
                    f.Count == 1
                        ? Word($"{f.Outcome}")
                        : $"{Word($"{f.Outcome}")} ({TextFormat.Count(f.Count)})"
                ),
                ("job", f => f.Job ?? ""),
                ("", f => (f.IsManual ? "manual " : "") + f.Error)
            );
    }

    public static void Show(CliSession session, SchedulePreview preview)
    {
        session.Line(
            $"{preview.Spec.Cron} in {preview.Spec.TimeZone}: {DescribeRequest(preview.Spec.Batch)}"
        );
        foreach (var time in preview.Next)
            session.Line($"{Local(time, preview.Spec)}  {TextFormat.Time(time)}");
    }

    public static string Firing(ScheduleFiring firing) =>
        $"firing at {TextFormat.Time(firing.Due)}: {Word($"{firing.Outcome}")}"
        + (firing.Job is null ? "" : $", job {firing.Job}")
        + (firing.Error is null ? "" : $": {firing.Error}");

    public static string DescribeRequest(BatchScoringRequest request) =>
        $"{request.Model}{(request.Reference.Length == 0 ? "" : $"@{request.Reference}")} on {request.Dataset}@{request.DatasetVersion?.ToString(CultureInfo.InvariantCulture) ?? "latest"}"
        + (request.Output is null ? "" : $" into {request.Output}")
        + (
            request.WriteTo is null
                ? ""
                : $", writing to {ScoringDestinations.Describe(request.WriteTo)}"
        );

    /// <summary>Formats a time in the schedule's time zone, with the UTC offset in effect at that time.</summary>
    private static string Local(DateTimeOffset time, BatchScheduleSpec spec) =>
        (
            IanaTimeZones.Find(spec.TimeZone) is { } zone
                ? TimeZoneInfo.ConvertTime(time, zone)
                : time
        ).ToString("yyyy-MM-dd HH:mm:sszzz", CultureInfo.InvariantCulture);

    private static string Word(string word) =>
        string.Concat(
            word.Select(
                (c, i) =>
                    char.IsAsciiLetterUpper(c) && i > 0
                        ? $" {char.ToLowerInvariant(c)}"
                        : $"{char.ToLowerInvariant(c)}"
            )
        );
}
