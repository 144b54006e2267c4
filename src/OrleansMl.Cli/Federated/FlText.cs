using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Reports.Performance;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;

namespace OrleansMl.Cli.Federated;

internal static class FlText
{
    private const int BarWidth = 30;

    public static string Phase(FederatedJobPhase phase) => phase.ToString().ToLowerInvariant();

    public static string Phase(FederatedJobSnapshot job) =>
        job.PauseRequested && job.Phase == FederatedJobPhase.Running
            ? "running, pause requested"
            : Phase(job.Phase);

    /// <summary>Writes the notes about a job's settings to standard error.</summary>
    public static void Notes(CliSession session, FederatedJobSnapshot job)
    {
        foreach (var note in FederatedNotes.Find(job.Spec).Concat(job.Notes ?? []))
            session.Note($"note: {note}");
    }

    /// <summary>Writes a note to standard error if failed rounds affect the reported ε.</summary>
    public static void NoteFailedRounds(CliSession session, FederatedJobSnapshot job)
    {
        if (FederatedNotes.DescribeFailedRounds(job) is { } note)
            session.Note($"note: {note}");
    }

    public static void Show(CliSession session, FederatedJobSnapshot job)
    {
        Notes(session, job);
        var spec = job.Spec;
        var cohort =
            spec.Cohort.Selection is CohortSelection.Poisson
                ? $"Poisson sampling at rate {spec.Cohort.Rate}"
                : $"{spec.Cohort.Size} updates per round";
        session.Line($"job {spec.Name}: {Phase(job)}");
        session.Line(
            FederatedNotes.HasNoModel(spec)
                ? $"statistics with {cohort}"
                : $"model {job.Version?.ToString() ?? spec.Model.RegisterAs}, initialized from {spec.Model.Start?.ToString() ?? (spec.Model.Features is null ? "a configuration" : "its features")}, {spec.Strategy.Name ?? spec.Strategy.Type} with {cohort}"
        );
        session.Line(
            $"submitted {TextFormat.Time(job.SubmittedAt)}"
                + (job.EndedAt is null ? "" : $", ended {TextFormat.Time(job.EndedAt)}")
        );
        if (job.Graph is { } graph)
            session.Line(
                $"training graph: {job.SharedWeights:N0} shared weights; devices download {ByteSize.Format(graph.DownloadBytes)} once, and need about {ByteSize.Format(graph.MemoryBytes)} of memory and {graph.Operators.Count} operators of opset {graph.Opset}"
            );
        if (job.Round > 0)
            session.Line(LatestRound(job));
        if (job.Steps.Count > 0)
            session.Line($"devices: {Steps(job.Steps)}");
        if (FederatedNotes.DescribeDeclined(job.Declined) is { } declined)
            session.Line($"declined check-ins: {declined}");
        if (Traffic(job.BytesDown, job.BytesUp) is { Length: > 0 } traffic)
            session.Line($"traffic: {traffic}");
        if (job.Privacy is { } privacy)
            session.Line(
                $"privacy: ε {TextFormat.Number(privacy.Epsilon)} spent at δ {privacy.Delta:0.##E+0}"
            );
        NoteFailedRounds(session, job);
        if (job.Error is not null)
            session.Line(
                job.Phase switch
                {
                    FederatedJobPhase.Succeeded => $"stop reason: {job.Error}",
                    FederatedJobPhase.Failed or FederatedJobPhase.Cancelled =>
                        $"error: {job.Error}",
                    _ => job.Error,
                }
            );
        if (job.LastRound is { } last)
            session.Line(Round(last));
        Results(session, job);
        Distributions(session, job);
    }

    private static IReadOnlyList<Evaluation> Evaluations(FederatedJobSnapshot job) =>
        job.Evaluation is { } onDevices ? [onDevices] : job.LastRound?.Result?.Evaluations ?? [];

    private static void Distributions(CliSession session, FederatedJobSnapshot job)
    {
        if (Evaluations(job) is [var first, ..] && ConfusionChart.Of(first) is { } matrix)
        {
            session.Line($"confusion matrix: {matrix.Description}");
            session.Table(
                ["true \\ predicted", .. matrix.Categories],
                matrix.Series.Select(
                    IReadOnlyList<string> (row) =>
                        [row.Name, .. row.Y.Select(count => $"{count:N0}")]
                )
            );
        }

        if (job.Statistics is not { } statistics)
            return;

        foreach (var histogram in StatisticsText.Histograms(statistics))
        {
            var counts = histogram.Series[0].Y;
            var scale = BarWidth / Math.Max(1, counts.Max());
            session.Line($"histogram of {histogram.XLabel}");
            session.Table(
                histogram.Categories.Zip(counts),
                ("range", bar => bar.First),
                ("examples", bar => $"{bar.Second:N0}"),
                ("", bar => new string('#', (int)Math.Round(bar.Second * scale)))
            );
        }
    }

    /// <summary>Prints the job's statistics, its latest scores and the promotion's verdict.</summary>
    public static void Results(CliSession session, FederatedJobSnapshot job)
    {
        if (job.Statistics is { } statistics)
        {
            session.Line($"statistics of {StatisticsText.Summary(statistics)}");
            session.Table(StatisticsText.Headings, statistics.Columns.Select(StatisticsText.Cells));
        }
        RunText.Evaluations(session, Evaluations(job));
        RunText.Promotion(session, job.Promotion);
    }

    public static void Rounds(CliSession session, IReadOnlyList<RoundRecord> rounds) =>
        session.Table(
            rounds,
            ("round", r => $"{r.Round}"),
            ("updates", r => $"{r.Accepted}"),
            ("rejected", r => Rejected(r)),
            ("steps", r => Steps(r.Steps)),
            ("seconds", r => $"{Seconds(r):0.0}"),
            ("scores", r => Scores(r)),
            ("device metrics", r => Devices(r)),
            ("traffic", r => Traffic(r.BytesDown, r.BytesUp)),
            ("version", r => Versions(r)),
            ("error", r => r.Error ?? "")
        );

    /// <summary>Formats a finished round as one line.</summary>
    public static string Round(RoundRecord round)
    {
        if (round.Phase == RoundPhase.Failed)
            return $"round {round.Round} failed: {round.Error}";
        var scores = Scores(round);
        var devices = Devices(round);
        return $"round {round.Round}: {(round.Measured is null ? $"{round.Accepted} updates" : $"{round.Measured} on {round.Accepted} devices")} in {DurationText.Describe(Seconds(round))}"
            + (scores.Length > 0 ? $", {scores}" : "")
            + (devices.Length > 0 ? $", on devices {devices}" : "")
            + (round.Version is null ? "" : $", {Versions(round)}");
    }

    private static string LatestRound(FederatedJobSnapshot job)
    {
        var cohort = job.Spec.Cohort;
        var rounds = job.Spec.Stop.Rounds;
        var phase = job.RoundPhase?.ToString().ToLowerInvariant();

        // Failed rounds and measurements have a number, but do not count towards stop.rounds.
        var round =
            rounds == 0 ? $"round {job.Round} {phase}"
            : job.SucceededRounds < job.LastRound?.Round
                ? $"round {job.Round} {phase} ({job.SucceededRounds}/{rounds} {(job.MeasuredRounds > 0 ? "trained" : "succeeded")})"
            : $"round {job.Round}/{rounds} {phase}";
        var updates =
            cohort.Selection is CohortSelection.Poisson
                ? $"{job.Accepted} updates (quorum {cohort.Quorum})"
                : $"{job.Accepted} of {cohort.Size} updates";
        return $"{round}: {updates}"
            + (job.RoundDeadline is null ? "" : $", deadline {TextFormat.Time(job.RoundDeadline)}");
    }

    /// <summary>Formats the device count at each step, in order.</summary>
    private static string Steps(IReadOnlyDictionary<string, int> steps) =>
        string.Join(
            ", ",
            RoundSteps.InOrder.Where(steps.ContainsKey).Select(step => $"{step} {steps[step]}")
        );

    /// <summary>Formats the bytes sent to and received from devices. Empty if none were counted.</summary>
    private static string Traffic(long down, long up) =>
        down + up == 0 ? "" : $"{ByteSize.Format(down)} down, {ByteSize.Format(up)} up";

    private static string Rejected(RoundRecord round) =>
        round.Refused.Count == 0
            ? "0"
            : string.Join(
                ", ",
                round
                    .Refused.OrderByDescending(static reason => reason.Value)
                    .Select(static reason => $"{reason.Value} {reason.Key}")
            );

    /// <summary>Formats the versions that a round registered, one per model of the job.</summary>
    public static string Versions(RoundRecord round) =>
        round.Versions.Count > 0 ? string.Join(", ", round.Versions) : $"{round.Version}";

    private static double Seconds(RoundRecord round) =>
        (round.EndedAt - round.OpenedAt).TotalSeconds;

    private static string Scores(RoundRecord round) =>
        round.Result is { Evaluations: [var first, ..] }
            ? TextFormat.Metrics(first.Metrics, 2)
            : "";

    private static string Devices(RoundRecord round) =>
        round.Result is { } result ? TextFormat.Metrics(result.DeviceMetrics, 2) : "";
}
