using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Flows;
using OrleansMl.Platform;

namespace OrleansMl.Cli.Flows;

internal static class FlowText
{
    private const int MaxShown = 20;

    public static void Show(CliSession session, FlowSnapshot flow)
    {
        Next(session, flow);
        if (flow.Firings.Count > 0)
            session.Table(
                flow.Firings.Take(MaxShown),
                ("time", f => TextFormat.Time(f.Due)),
                ("trigger", DescribeTrigger),
                ("outcome", f =>
                    f.Count == 1 ? Word(f) : $"{Word(f)} ({TextFormat.Count(f.Count)})"
                ),
                ("run", f => f.Job ?? ""),
                ("", f => f.Error ?? "")
            );
        if (flow.Firings.Any(firing => firing.Job is not null))
            session.Line(
                "to see a run's steps, and whether it promoted a model: oml task show RUN"
            );
    }

    /// <summary>Prints what will run, when and why.</summary>
    public static void Next(CliSession session, FlowSnapshot flow)
    {
        session.Line(
            $"flow {flow.Name}, revision {flow.Revision}{(flow.IsPaused ? ", paused: no runs start automatically" : "")}"
        );
        if (flow.Pending is { } pending)
            session.Line($"pending: {Firing(pending)}");
        if (flow.Next.Count > 0)
            PrintNextRunTimes(session, flow);
        foreach (var awaited in flow.Awaited)
            session.Line($"triggered by {awaited}");
        if (flow is { Next.Count: 0, Awaited.Count: 0 })
            session.Line($"to run it manually: oml flow run {flow.Name}");
    }

    public static void Check(CliSession session, FlowCheck check)
    {
        foreach (var (step, needs) in check.Steps)
            session.Line(needs.Count == 0 ? step : $"{step}, after {string.Join(", ", needs)}");
        foreach (var time in check.Next)
            session.Line($"{TextFormat.Time(time)}  scheduled run");
        foreach (var warning in check.Warnings)
            session.Line($"warning: {warning}");
    }

    public static string Firing(ScheduleFiring firing) =>
        $"{Word(firing)} (trigger: {DescribeTrigger(firing)})"
        + (firing.Job is null ? "" : $", run {firing.Job}")
        + (firing.Error is null ? "" : $": {firing.Error}");

    /// <summary>Prints the next run times, also in the schedule's time zone, and the misfire policy.</summary>
    private static void PrintNextRunTimes(CliSession session, FlowSnapshot flow)
    {
        var schedule = FlowDocument.TryParse(flow.Document, out var plan, out _)
            ? plan.Document.Schedule
            : null;
        var zone = schedule is { TimeZone: not "UTC" }
            ? IanaTimeZones.Find(schedule.TimeZone)
            : null;
        foreach (var time in flow.Next)
            session.Line(
                $"{TextFormat.Time(time)}  scheduled run{(zone is null ? "" : $" ({TimeZoneInfo.ConvertTime(time, zone):ddd HH:mm} in {schedule!.TimeZone})")}"
            );
        if (schedule is null)
            return;
        var late = $"{schedule.MisfireAfter.TotalSeconds:0} s";
        session.Line(
            "if scheduled runs are missed during an outage, "
                + schedule.Misfire switch
                {
                    MisfirePolicy.FireAll =>
                        $"each one still starts if it is at most {late} late; if all are later than that, only the most recent one starts",
                    MisfirePolicy.Skip =>
                        $"only the latest is started, and only if it is at most {late} late",
                    _ => "only the latest is started",
                }
        );
    }

    private static string DescribeTrigger(ScheduleFiring firing) =>
        firing.Cause ?? (firing.IsManual ? "manual" : TextFormat.Time(firing.Due));

    private static string Word(ScheduleFiring firing) =>
        firing.Succeeded is { } succeeded
            ? succeeded
                ? "succeeded"
                : "failed"
            : firing.Outcome.ToString().ToLowerInvariant();
}
