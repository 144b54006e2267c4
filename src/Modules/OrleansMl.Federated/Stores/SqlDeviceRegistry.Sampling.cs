using System.Globalization;
using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

internal sealed partial class SqlDeviceRegistry
{
    /// <summary>Maximum device numbers per lookup.</summary>
    private const int MaxBlock = 5_000;

    private static readonly TimeSpan CountAge = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _counting = new(1, 1);
    private DeviceCounts? _counts;

    /// <summary>A device that was last seen before this day is silent.</summary>
    private int FirstRecentDay => Today - options.SilentDays;

    public async Task<IReadOnlyList<long>> FilterEligibleAsync(
        CohortDraw draw,
        IReadOnlyList<long> numbers,
        CancellationToken cancellationToken
    )
    {
        if (draw.LabelSets is { Count: 0 })
            return [];

        List<long> kept = [];
        foreach (var block in numbers.Except(draw.Except).Chunk(MaxBlock))
            kept.AddRange(
                block.Where((await FindEligibleAsync(draw, [.. block], cancellationToken)).Contains)
            );
        return kept;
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
            ValuesOf(draw)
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
                "SELECT label_set, count(*) FROM oml_federated_device WHERE status = 0 AND seen_day >= @seen GROUP BY label_set",
                row => (Set: row.GetInt32(0), Count: row.GetInt64(1)),
                cancellationToken,
                ("seen", FirstRecentDay)
            );
            var counted = new DeviceCounts(
                time.GetTimestamp(),
                rows.ToDictionary(row => row.Set, row => row.Count)
            );
            _counts = counted;
            return counted;
        }
        finally
        {
            _counting.Release();
        }
    }

    public async Task<long> GetHighestNumberAsync(CancellationToken cancellationToken) =>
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
                ValuesOf(draw)
            ),
        ];

    private static string Eligible(CohortDraw draw) =>
        "status = 0 AND seen_day >= @seen AND privacy_rho <= @rho"
        + (draw.LabelSets is { } sets ? $" AND label_set IN ({string.Join(',', sets)})" : "");

    private (string, object?)[] ValuesOf(CohortDraw draw) =>
        [("rho", draw.MaxPrivacyRho), ("seen", draw.IncludesSilent ? 0 : FirstRecentDay)];

    private sealed record DeviceCounts(long Taken, IReadOnlyDictionary<int, long> ByLabelSet);
}
