using System.Globalization;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Training;

namespace OrleansMl.Benchmarks.Auto;

/// <summary>
/// Compares <c>oml auto</c> with AutoGluon, one after the other. <c>--data</c> is as for the tables benchmark, with the column kind,
/// and <c>--rounds</c> limits its splits. <c>--more '10 30'</c> sets the budgets in seconds, and <c>--only</c> lists tables by comma.
/// </summary>
internal static class AutoBench
{
    private const string DefaultBudgets = "10 30 120";

    /// <summary>From this budget on, no table may trail the peer by more than <see cref="MaxDeficit"/>.</summary>
    private const int FullBudget = 30;

    private const double MaxDeficit = 0.02;

    /// <summary>.NET takes about this many predictions to optimize the code of a new silo and of the client.</summary>
    private const int WarmUpCalls = 10_000;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var list = Path.Combine(options.Data, "tables.tsv");
        if (!File.Exists(list))
        {
            await Console.Out.WriteLineAsync(
                $"No tables are measured: there is no {list}.",
                CancellationToken.None
            );
            return new BenchReport(BenchReport.DescribeMachine(), []);
        }

        var tables = TablesBench
            .Columns(await File.ReadAllLinesAsync(list, cancellationToken), '\t')
            .FindAll(table => options.Only?.Split(',').Contains(table["name"]) ?? true);
        var peer = await AutoGluon.FindAsync(options.Python, cancellationToken);
        if (peer is null)
            await Console.Out.WriteLineAsync(
                $"The comparison is skipped: {options.Python} has no AutoGluon.",
                CancellationToken.None
            );

        List<BenchRow> rows = [];
        var defaults = options.IsSmokeTest ? "5" : DefaultBudgets;
        var budgets = (options.More.Length == 0 ? defaults : options.More).Split(' ');
        foreach (
            var budget in budgets
                .Select(text => int.Parse(text, CultureInfo.InvariantCulture))
                .Order()
        )
        {
            List<Match> matches = [];
            foreach (var split in TablesBench.Seeds(options))
                matches.AddRange(
                    await MeasureAsync(
                        tables,
                        split,
                        budget,
                        options.Scaled(WarmUpCalls, 1),
                        peer,
                        cancellationToken
                    )
                );
            rows.AddRange(ScoreRows(matches, budget));
            rows.AddRange(CostRows(matches, budget));
        }
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }

    private static async Task<List<Match>> MeasureAsync(
        List<Dictionary<string, string>> tables,
        string split,
        int budget,
        int warmUpCalls,
        AutoGluon? peer,
        CancellationToken cancellationToken
    )
    {
        // A new silo has no cached trials of these tables, and no earlier search of them to start from.
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken
        );
        List<Match> matches = [];
        foreach (var columns in tables)
        {
            var name = columns["name"];
            var table = new AutoTable(
                name,
                Path.GetFullPath(Path.Combine(split, name)),
                columns["target"],
                columns["kind"]
            );
            var ours = await OmlAuto.RunAsync(silo, table, budget, warmUpCalls, cancellationToken);
            var other = peer is null ? null : await peer.RunAsync(table, budget, cancellationToken);
            matches.Add(new Match(name, ours, other));
            await Console.Error.WriteLineAsync(
                FormattableString.Invariant(
                    $"{name}, {budget} s: {ours.Score:0.0000} in {ours.Seconds:0.0} s, {ours.Latency * 1e3:0.00} ms per row; peer {other?.Score:0.0000} in {other?.Seconds:0.0} s, {other?.Latency * 1e3:0.0} ms per row; {ours.Trials} trials, {ours.UntriedFamilies} families untried: {ours.Members}"
                ),
                CancellationToken.None
            );
        }
        return matches;
    }

    private static List<BenchRow> ScoreRows(List<Match> matches, int budget)
    {
        List<BenchRow> rows = [];
        List<double> ranks = [];
        foreach (var table in matches.GroupBy(match => match.Table))
        {
            var ours = Math.Round(table.Average(match => match.Ours.Score), 4);
            var peer = table.Average(match => match.Peer?.Score);
            if (peer is { } score)
                ranks.Add(1.5 - (0.5 * Math.Sign(ours - Math.Round(score, 4))));

            var hasGoal = budget >= FullBudget && peer is not null;
            rows.Add(
                new BenchRow(
                    $"{table.Key}, {budget} s",
                    "accuracy or R²",
                    ours,
                    peer,
                    null,
                    hasGoal ? $"≥ peer − {MaxDeficit}" : "",
                    !hasGoal || ours >= peer - MaxDeficit
                )
                {
                    Rounds = table.Count(),
                }
            );
        }

        if (ranks.Count > 0)
            rows.Add(
                new BenchRow(
                    $"mean rank, {budget} s",
                    "rank",
                    ranks.Average(),
                    3 - ranks.Average(),
                    null,
                    "< peer",
                    ranks.Average() < 1.5
                )
            );
        return rows;
    }

    private static IEnumerable<BenchRow> CostRows(List<Match> matches, int budget)
    {
        yield return BenchRow.AtMost(
            $"longest search, {budget} s",
            "× budget",
            matches.Max(match => match.Ours.Seconds) / budget,
            1.1
        );
        if (matches.Max(match => match.Ours.Latency / match.Peer?.Latency) is { } latency)
            yield return BenchRow.AtMost(
                $"one row, worst table, {budget} s",
                "× peer",
                latency,
                0.1
            );
        if (budget != FullBudget)
            yield break;

        var small = matches.Where(match => match.Ours.Rows <= 1_100);
        if (small.Min(match => (int?)match.Ours.Trials) is { } trials)
            yield return BenchRow.AtLeast(
                "fewest trials on up to 1,100 rows",
                "trials",
                trials,
                30
            );
        yield return BenchRow.AtMost(
            "most untried families",
            "families",
            matches.Max(match => match.Ours.UntriedFamilies),
            0
        );
    }

    private sealed record Match(string Table, AutoResult Ours, AutoResult? Peer);
}
