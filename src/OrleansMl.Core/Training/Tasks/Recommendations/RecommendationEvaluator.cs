using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>
/// Scores the first ten items of a list against the items that the user took. A query is one user at one time, and the user is the
/// independent unit. A live prediction names no user, so it is a query and a unit of its own.
/// </summary>
public sealed class RecommendationEvaluator : TaskEvaluator
{
    /// <summary>The number of items that are scored.</summary>
    public const int Cutoff = 10;

    /// <summary>More queries of one user would let a bot decide the score.</summary>
    public const int MaxQueriesPerUser = 20;

    public const string Recall = "recall_at_10";
    public const string NewItemsNdcg = "new_items_ndcg_at_10";
    public const string NewItemsRecall = "new_items_recall_at_10";
    public const string Coverage = "catalog_coverage";
    public const string UnknownItems = "unknown_item_rate";

    // The positions of a row's statistics.
    private const int Rank = 0;
    private const int Time = 1;
    private const int Item = 2;

    /// <summary>A double holds 53 bits of a hash.</summary>
    private const int DroppedHashBits = 11;

    internal static IReadOnlyList<MetricInfo> Metrics { get; } =
    [
        RankedQueries.Ndcg,
        new(Recall, "recall"),
        new(NewItemsNdcg, "NDCG of new items"),
        new(NewItemsRecall, "recall of new items"),
        new(Coverage, "catalog coverage"),
        MetricInfo.Error(UnknownItems, "fraction of unknown items") with
        {
            Max = 1,
        },
    ];

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [RankedQueries.Ndcg];

    public override string ExpectedTruth => "the ID of the item that the user chose";

    internal override string IntervalMethod => "treat users as independent";

    /// <summary>Returns the key by which a user's queries are sampled, lowest first.</summary>
    public static ulong SampleKeyOf(double time) =>
        new SplitMix64(BitConverter.DoubleToUInt64Bits(time)).Next();

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        outputs.FirstOrDefault(output => output.Datatype == "BYTES") is { } lists
            ?
            [
                .. TensorValues
                    .Elements(lists)
                    .Select(list => new PredictedValue
                    {
                        Items = ItemLists.ReadItems(list.Span, Cutoff),
                    }),
            ]
            : [];

    public override bool Accepts(GroundTruth truth) => !string.IsNullOrEmpty(truth.AsText());

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth)
    {
        if (prediction.Items is not { } items || !Accepts(truth))
            return null;

        var item = ValueText.ToKey(truth.AsText()!);
        var rank = items.TakeWhile(other => other != item).Count();
        var hash = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(item.AsSpan())) >> DroppedHashBits;
        return new(
            [rank < items.Count ? rank : Cutoff, prediction.Time ?? 0, hash],
            prediction.Unit
        );
    }

    internal override IEnumerable<int[]> Divide(IReadOnlyList<ScoredRow> rows) =>
        Enumerable
            .Range(0, rows.Count)
            .GroupBy(row => rows[row].Unit ?? (object)row)
            .Select(unit => unit.ToArray());

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        var queries = unit.ToArray()
            .GroupBy(row => row[Time])
            .OrderBy(query => SampleKeyOf(query.Key))
            .Take(MaxQueriesPerUser)
            .Select(query => query.DistinctBy(row => row[Item]).Select(row => row[Rank]).ToList())
            .ToList();
        sums.Add(MetricNames.NdcgAt10, queries.Sum(NdcgOf), queries.Count);
        sums.Add(
            Recall,
            queries.Sum(ranks => ranks.Average(rank => rank < Cutoff ? 1 : 0)),
            queries.Count
        );
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.NdcgAt10, Recall];

    private static double NdcgOf(List<double> ranks) =>
        RankedQueries.Discount(
            Enumerable.Range(0, Cutoff).Select(rank => ranks.Contains(rank) ? 1.0 : 0)
        ) / RankedQueries.Discount(Enumerable.Repeat(1.0, Math.Min(Cutoff, ranks.Count)));
}
