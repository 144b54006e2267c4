using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Storage.Serving;

/// <summary>
/// Samples by the index on the predictions' time, because a random sample would have to visit every row. The period is cut into slices,
/// which are shorter toward the present. Each gives its newest rows, in proportion to its size. A size is counted only up to a bound, so
/// under heavy traffic all slices give equally many.
/// </summary>
internal sealed class SqlPredictionSamples(Database database) : IPredictionSamples
{
    private const string What = "sample predictions";
    private const int Slices = 64;
    private const int KeysAtOnce = 2_000;

    // The counts of all slices together visit at most this many rows per sampled row.
    private const int CountedPerRow = 8;

    public async Task<IReadOnlyList<StoredCase>> ReadCasesAsync(
        string model,
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await ReadAsync(model, since, limit, isYoung: false, cancellationToken)).Select(
                row => new StoredCase(
                    new(
                        DateTimeOffset.FromUnixTimeMilliseconds(row.Request.At),
                        row.KnownAt,
                        row.Truth,
                        row.Value
                    )
                )
                {
                    Reference = row.Request.Reference,
                    Version = row.Request.Version,
                    LacksKey = row.KeyHash == 0,
                    IsDefault = row.State.IsDefault,
                    IsLeftOut = row.State.Stage is RowStage.Untracked,
                }
            ),
        ];

    public async Task<IReadOnlyList<OutcomeRow>> ReadYoungAsync(
        string model,
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await ReadAsync(model, since, limit, isYoung: true, cancellationToken)).Select(
                row => row.ToOutcomeRow()
            ),
        ];

    private static async Task<List<(RowFilter Filter, int Rows)>> DivideAsync(
        PredictionSession session,
        RowFilter whole,
        int limit
    )
    {
        if (
            await session.CountAsync(whole, limit + 1) <= limit
            || await session.TakeAsync(whole, 1, withInputs: false) is not [var oldest]
            || await session.TakeAsync(whole, 1, withInputs: false, isNewestFirst: true)
                is not [var newest]
        )
            return [(whole, limit)];

        var begin = oldest.Request.At;
        var end = newest.Request.At + 1;
        var bounds = Enumerable
            .Range(0, Slices + 1)
            .Select(step => end - ((end - begin) * step * step / (Slices * Slices)))
            .Distinct()
            .Order()
            .ToList();

        List<(RowFilter Filter, long Rows)> counted = [];
        foreach (var (from, before) in bounds.Zip(bounds.Skip(1)))
        {
            var slice = whole with { From = from, Before = before };
            counted.Add(
                (
                    slice,
                    await session.CountAsync(slice, Math.Max(1, limit * CountedPerRow / Slices))
                )
            );
        }

        var total = Math.Max(1, counted.Sum(slice => slice.Rows));
        return counted.ConvertAll(slice => (slice.Filter, (int)(limit * slice.Rows / total)));
    }

    private async Task<IEnumerable<PredictionRecord>> ReadAsync(
        string model,
        DateTimeOffset since,
        int limit,
        bool isYoung,
        CancellationToken cancellationToken
    )
    {
        var whole = new RowFilter(RowKind.All) { From = since.ToUnixTimeMilliseconds() };
        List<PredictionRecord> sample = [];
        foreach (
            var (slice, rows) in await ReadAsync(session => DivideAsync(session, whole, limit))
        )
            sample.AddRange(
                await ReadAsync(session =>
                    session.TakeAsync(slice, rows, withInputs: isYoung, isNewestFirst: true)
                )
            );

        sample.RemoveAll(row =>
            !row.HasInputs
            || row.State is { Outcome: RowOutcome.Unobservable } or { IsSuperseded: true }
            || (isYoung && row.State is not { Stage: RowStage.Pending, Claims: 0 })
        );

        // The silence of a prediction means nothing if a report would go to another one of its key.
        HashSet<PredictionRecord> unreachable = [];
        foreach (
            var open in sample
                .Where(row => row.State.Outcome is RowOutcome.Open && row.KeyHash != 0)
                .Chunk(KeysAtOnce)
        )
        {
            var histories = await ReadAsync(session =>
                session.FindByKeysAsync(
                    Array.ConvertAll(open, row => row.KnownKey),
                    KeyCases.RecentBlocks
                )
            );
            unreachable.UnionWith(
                open.Where(row =>
                    histories[row.KeyHash].ToList() is { Count: > 1 } history
                    && KeyCases.FindCurrent(history).Identity != row.Identity
                )
            );
        }

        return sample
            .Where(row => !unreachable.Contains(row))
            .OrderBy(row => row.Request.At)
            .ThenBy(row => row.Request.Id, StringComparer.Ordinal)
            .ThenBy(row => row.Row);

        Task<T> ReadAsync<T>(Func<PredictionSession, Task<T>> read) =>
            PredictionSession.ReadAsync(database, What, model, read, cancellationToken);
    }
}
