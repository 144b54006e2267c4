using System.Globalization;
using OrleansMl.Contracts.Serving.Backtests;
using static System.FormattableString;

namespace OrleansMl.Engines.Torch.Tests.Backtests;

/// <summary>Replays drawn years through the loop's own code. <c>scripts/soak years</c> runs more of them.</summary>
public sealed class DrawnYearsTests(ITestOutputHelper output)
{
    private const double MaxFailing = 0.05;

    // A version is clearly worse if its loss exceeds the constant's by this fraction and by so many standard errors.
    private const double ClearLoss = 0.05;
    private const double ClearStandardErrors = 4;

    private static readonly int Years = Read("OML_YEARS") ?? 2;
    private static readonly int FirstSeed = Read("OML_YEARS_SEED") ?? 1;

    [Fact]
    public void Without_drift_or_faults_the_level_is_right_and_nothing_is_held_or_loses_to_a_constant()
    {
        var (biased, holding, worse) = (0, 0, 0);
        foreach (var seed in Enumerable.Range(FirstSeed, Years))
        {
            var year = new DrawnYear(seed);
            var (result, rows) = Replay(year);

            var level =
                rows.Average(row => row.Served) / rows.Average(row => year.TruthOf(row.Row));
            var held = rows.Count(row => row.HeldCause is not null);
            var losers = rows.GroupBy(row => row.Version)
                .Count(version => LosesToConstant(year, [.. version]));
            biased += Math.Abs(level - 1) <= 0.1 ? 0 : 1;
            holding += Math.Sign(held);
            worse += Math.Sign(losers);
            output.WriteLine(
                Invariant(
                    $"seed {seed}: level {level:0.000}, {held} held, {losers} worse; {Describe(result)}; {year.Description}"
                )
            );
        }

        output.WriteLine(
            Invariant(
                $"Of {Years} years, {biased} missed the level, {holding} held sound rows, and {worse} had a model worse than a constant."
            )
        );
        Assert.InRange(biased, 0, MaxFailing * Years);
        Assert.InRange(holding, 0, MaxFailing * Years);
        Assert.Equal(0, worse);
    }

    [Fact]
    public void An_upstream_fault_is_held_whatever_the_delays()
    {
        var missed = 0;
        var years = Math.Max(2, Years / 4);
        foreach (var seed in Enumerable.Range(FirstSeed, years))
        {
            var year = new DrawnYear(seed, DrawnYear.Faults[seed % DrawnYear.Faults.Count]);
            var (result, rows) = Replay(year);

            var corrupted = rows.Where(row => year.IsCorrupted(row.Row))
                .Average(row => row.HeldCause is null ? 0.0 : 1);
            var sound = rows.Where(row => !year.IsFaulty(row.Row))
                .Average(row => row.HeldCause is null ? 0.0 : 1);
            missed += corrupted >= 0.7 && sound <= 0.05 ? 0 : 1;
            output.WriteLine(
                Invariant(
                    $"seed {seed}: {year.Fault}, {corrupted:P0} held, {sound:P1} of the sound rows; {Describe(result)}; {year.Description}"
                )
            );
        }

        output.WriteLine(Invariant($"Of {years} faults, {missed} were missed."));
        Assert.InRange(missed, 0, 2 * MaxFailing * years);
    }

    [Fact]
    public void Held_labels_do_not_spoil_what_the_silence_of_later_predictions_implies()
    {
        // This year's high outcomes arrive two weeks before the others.
        var (result, _) = Replay(new(seed: 14, "negated"));

        Assert.Contains(result.Events, each => each.Cause is "inverted_labels");
        Assert.DoesNotContain(result.Events, each => each.Kind is BacktestEventKind.Replaced);
    }

    private static BacktestBench.BacktestRun Replay(DrawnYear year)
    {
        using var bench = new BacktestBench();
        return bench.Run(year.ToTable(), year.Settings);
    }

    private static bool LosesToConstant(DrawnYear year, List<BacktestBench.ReplayedRow> rows)
    {
        var excess = rows.ConvertAll(row => Loss(row, row.Served) - Loss(row, row.Constant));
        var mean = excess.Average();
        var error = Math.Sqrt(excess.Sum(each => Math.Pow(each - mean, 2))) / rows.Count;
        return rows.Count >= 30
            && mean > ClearStandardErrors * error
            && mean > ClearLoss * rows.Average(row => Loss(row, row.Constant))
            && (!year.IsBinary || rows.DistinctBy(row => year.TruthOf(row.Row)).Count() > 1);

        double Loss(BacktestBench.ReplayedRow row, double predicted) =>
            year.IsBinary
                ? -Math.Log(year.TruthOf(row.Row) > 0 ? predicted : 1 - predicted)
                : Math.Pow(year.TruthOf(row.Row) - predicted, 2);
    }

    private static string Describe(BacktestResult result) =>
        string.Join(
            ", ",
            result
                .Events.CountBy(each => each.Cause ?? $"{each.Kind}")
                .Select(each => Invariant($"{each.Value} {each.Key}"))
        );

    private static int? Read(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : null;
}
