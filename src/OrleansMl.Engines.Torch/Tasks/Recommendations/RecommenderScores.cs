using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Scores a recommender on test queries, beside a baseline, and keeps its lists for later comparisons.</summary>
internal sealed class RecommenderScores(
    HeadPlan head,
    Recommender recommender,
    ItemRanking baseline,
    bool repeats
)
{
    private const string Split = "test";
    private static readonly RecommendationEvaluator Evaluator = new();

    private readonly string[] _ids = recommender.Terms.Counts.Items;
    private readonly (UnitScores Model, UnitScores Baseline) _all = (
        new(Evaluator),
        new(Evaluator)
    );
    private readonly (UnitScores Model, UnitScores Baseline) _new = (
        new(Evaluator),
        new(Evaluator)
    );
    private readonly HashSet<int> _listed = [];
    private readonly List<(long Position, byte[] List, long Events)> _judged = [];
    private int _unknown;

    public void Add(Query query)
    {
        var (history, rejected) = query.Summarize();
        recommender.Terms.SetHistory(history);
        HashSet<int> seen = [.. rejected, .. history.Select(each => each.Item)];
        var wanted = query.Wanted;
        var unseen = recommender.Recommend(seen);
        var list = repeats ? recommender.Recommend(rejected) : unseen;
        Score(_all, query, wanted, list, repeats ? rejected : seen);
        Score(_new, query, Array.FindAll(wanted, each => !seen.Contains(each.Item)), unseen, seen);

        _listed.UnionWith(list.Select(each => each.Item));
        _unknown += wanted.Count(each => !recommender.Terms.Counts.Knows(each.Item));
        var json = ItemLists.Write(
            list.Select(each => (_ids[each.Item], each.Score)),
            ((RecommendationPlan)head.Task!).HasIntegerItems
        );
        var events = recommender.Terms.Events;
        _judged.AddRange(wanted.Select(each => ((long)each.Position, json, events)));
    }

    /// <summary>Returns no evaluation if there was no query.</summary>
    public IReadOnlyList<Evaluation> ToEvaluations()
    {
        if (_judged.Count == 0)
            return [];

        var evaluation = _all.Model.ToEvaluation(Split, head.Name, _all.Baseline);
        var metrics = WithNewItems(evaluation.Metrics, _new.Model);
        metrics[RecommendationEvaluator.Coverage] =
            (double)_listed.Count / Math.Max(1, recommender.Anonymous.Order.Length);
        metrics[RecommendationEvaluator.UnknownItems] = (double)_unknown / _judged.Count;
        return
        [
            evaluation with
            {
                Metrics = metrics,
                Baseline = WithNewItems(evaluation.Baseline, _new.Baseline),
            },
        ];
    }

    public JudgedPredictions ToPredictions()
    {
        var rows = _judged.OrderBy(row => row.Position).ToArray();
        return new(
            Array.ConvertAll(rows, row => row.Position),
            [
                Tensor(
                    head.Name,
                    "BYTES",
                    TensorValues.OfBytes(Array.ConvertAll(rows, row => row.List))
                ),
                Tensor(
                    RecommendationPlan.EventsOutput(head.Name),
                    "INT64",
                    MemoryMarshal
                        .AsBytes(Array.ConvertAll(rows, row => row.Events).AsSpan())
                        .ToArray()
                ),
            ]
        );

        InferenceTensor Tensor(string name, string datatype, byte[] data) =>
            new()
            {
                Name = name,
                Datatype = datatype,
                Shape = [rows.Length],
                Data = data,
            };
    }

    private static Dictionary<string, double> WithNewItems(
        IReadOnlyDictionary<string, double> all,
        UnitScores newItems
    )
    {
        var metrics = all.ToDictionary();
        foreach (var (name, value) in newItems.Compute())
            metrics[
                name is MetricNames.NdcgAt10
                    ? RecommendationEvaluator.NewItemsNdcg
                    : RecommendationEvaluator.NewItemsRecall
            ] = value;
        return metrics;
    }

    private void Score(
        (UnitScores Model, UnitScores Baseline) scores,
        Query query,
        Interaction[] wanted,
        (int Item, float Score)[] list,
        HashSet<int> hidden
    )
    {
        Add(scores.Model, list.Select(each => each.Item));
        Add(
            scores.Baseline,
            baseline
                .Order.Where(item => !hidden.Contains(item))
                .Take(RecommendationEvaluator.Cutoff)
        );

        void Add(UnitScores side, IEnumerable<int> items)
        {
            var prediction = new PredictedValue
            {
                Items = [.. items.Select(item => _ids[item])],
                Unit = $"{query.User}",
                Time = query.Time,
            };
            foreach (var each in wanted)
                side.Add(Evaluator.Score(prediction, new(_ids[each.Item], null))!.Value);
        }
    }
}
