using System.Globalization;
using OrleansMl.Core.Federated;
using OrleansMl.Storage.Operations;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Storage.Federated;

internal sealed partial class SqlDeviceRegistry
{
    /// <summary>The cost of a point lookup in scanned rows: about 6 µs versus 0.2 µs per row with a million devices.</summary>
    private const int LookUpCost = 30;

    /// <summary>Maximum device numbers per lookup.</summary>
    private const int MaxBlock = 5_000;

    private static readonly TimeSpan CountAge = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _counting = new(1, 1);
    private DeviceCounts? _counts;

    /// <summary>
    /// <inheritdoc/> Uses rejection sampling over device numbers, so the cost depends on the cohort size rather than the population. Falls back
    /// to one full scan if few devices are eligible.
    /// </summary>
    public async Task<IReadOnlyList<long>> SampleAsync(
        CohortDraw draw,
        CancellationToken cancellationToken
    )
    {
        if (draw.Count < 1 || draw.LabelSets is { Count: 0 })
            return [];
        var highest = await HighestAsync(cancellationToken);
        var random = new SplitMix64((ulong)draw.Seed);
        var except = draw.Except as IReadOnlySet<long> ?? draw.Except.ToHashSet();
        var drawn = new HashSet<long>();
        var chosen = new List<long>();
        while (chosen.Count < draw.Count)
        {
            var missing = draw.Count - chosen.Count;
            // Estimate the draws needed from the hit rate so far, adding half a hit to handle zero.
            var expected =
                drawn.Count == 0 ? missing : missing * (drawn.Count / (chosen.Count + 0.5));
            if (expected * LookUpCost > highest)
            {
                drawn.UnionWith(except);
                chosen.AddRange(await ScanAsync(draw, missing, drawn, random, cancellationToken));
                break;
            }
            var block = new List<long>();
            for (var size = Math.Min(MaxBlock, (int)(expected * 1.1) + 16); block.Count < size; )
            {
                var number = random.NextBelow(highest) + 1;
                if (drawn.Add(number))
                    block.Add(number);
            }
            var eligible = await FindEligibleAsync(draw, block, cancellationToken);
            // Keep the draw order. Numeric order would favor low numbers.
            chosen.AddRange(
                block
                    .Where(number => eligible.Contains(number) && !except.Contains(number))
                    .Take(missing)
            );
        }
        chosen.Sort();
        return chosen;
    }

    public async Task<long> CountAsync(
        IReadOnlyList<int>? labelSets,
        CancellationToken cancellationToken
    )
    {
        var counts = await CountsAsync(cancellationToken);
        return labelSets is null
            ? counts.ByLabelSet.Values.Sum()
            : labelSets.Distinct().Sum(set => counts.ByLabelSet.GetValueOrDefault(set));
    }

    public async Task<long> CountEligibleAsync(CohortDraw draw, CancellationToken cancellationToken)
    {
        if (draw.LabelSets is { Count: 0 })
            return 0;
        var counts = await database.QueryAsync(
            "count devices",
            $"SELECT count(*) FROM oml_federated_device WHERE {Eligible(draw)}",
            row => row.GetInt64(0),
            cancellationToken,
            ("rho", draw.MaxPrivacyRho)
        );
        var count = counts[0];
        foreach (var block in draw.Except.Distinct().Chunk(MaxBlock))
            count -= (await FindEligibleAsync(draw, [.. block], cancellationToken)).Count;
        return Math.Max(0, count);
    }

    private async Task<DeviceCounts> CountsAsync(CancellationToken cancellationToken)
    {
        // One caller scans while the others wait for its result.
        await _counting.WaitAsync(cancellationToken);
        try
        {
            if (_counts is { } recent && time.GetElapsedTime(recent.Taken) < CountAge)
                return recent;
            var rows = await database.QueryAsync(
                "count devices",
                "SELECT label_set, count(*) FROM oml_federated_device WHERE status = 0 GROUP BY label_set",
                row => (Set: row.GetInt32(0), Count: row.GetInt64(1)),
                cancellationToken
            );
            return _counts = new DeviceCounts(
                time.GetTimestamp(),
                rows.ToDictionary(row => row.Set, row => row.Count)
            );
        }
        finally
        {
            _counting.Release();
        }
    }

    private async Task<long> HighestAsync(CancellationToken cancellationToken) =>
        Convert.ToInt64(
            await database.ScalarAsync(
                "read the highest device number",
                "SELECT coalesce(max(number), 0) FROM oml_federated_device",
                cancellationToken
            ),
            CultureInfo.InvariantCulture
        );

    private async Task<HashSet<long>> FindEligibleAsync(
        CohortDraw draw,
        List<long> numbers,
        CancellationToken cancellationToken
    ) =>
        [
            .. await database.QueryAsync(
                "sample devices",
                $"SELECT number FROM oml_federated_device WHERE number IN ({string.Join(',', numbers)}) AND {Eligible(draw)}",
                row => row.GetInt64(0),
                cancellationToken,
                ("rho", draw.MaxPrivacyRho)
            ),
        ];

    /// <summary>Samples uniformly from a full scan by reservoir sampling (Vitter 1985, algorithm R).</summary>
    private Task<List<long>> ScanAsync(
        CohortDraw draw,
        int count,
        HashSet<long> except,
        SplitMix64 random,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "sample devices",
            async (connection, token) =>
            {
                // Copy the generator, so that a retry draws the same sample.
                var generator = random;
                var kept = new List<long>();
                var seen = 0L;
                await using var command = connection.CreateCommand(
                    $"SELECT number FROM oml_federated_device WHERE {Eligible(draw)} ORDER BY number",
                    ("rho", draw.MaxPrivacyRho)
                );
                await using var reader = await command.ExecuteReaderAsync(token);
                while (await reader.ReadAsync(token))
                {
                    var number = reader.GetInt64(0);
                    if (except.Contains(number))
                        continue;
                    seen++;
                    if (kept.Count < count)
                        kept.Add(number);
                    else if (generator.NextBelow(seen) is var place && place < count)
                        kept[(int)place] = number;
                }
                return kept;
            },
            cancellationToken
        );

    private static string Eligible(CohortDraw draw) =>
        draw.LabelSets is { } sets
            ? $"status = 0 AND privacy_rho <= @rho AND label_set IN ({string.Join(',', sets)})"
            : "status = 0 AND privacy_rho <= @rho";

    private sealed record DeviceCounts(long Taken, IReadOnlyDictionary<int, long> ByLabelSet);
}
