using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Export;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;
using static OrleansMl.Core.Training.Tasks.Recommendations.RecommenderGraph;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>
/// Writes a <see cref="Recommender"/> as a graph of standard operators. It scores only a pool of items: the history's neighbors, the
/// history, the candidates and the most popular items. So a request costs little more in a larger catalog.
/// </summary>
internal sealed class RecommenderExporter(GraphWriter graph, Recommender recommender)
{
    public const string NeighborsName = "items/neighbors";
    public const string SimilaritiesName = "items/similarities";

    private readonly ItemCounts _counts = recommender.Terms.Counts;

    /// <summary>The index of the unknown item, which has a row of its own in every table.</summary>
    private readonly int _unknown = recommender.Terms.Counts.Items.Length;

    public void Write()
    {
        // One encoder serves both lists, because each would hold all IDs.
        var length = Op("Shape", Items);
        var indexes = graph.Cast(Encode(Join(Items, Candidates)), DataType.Int32);
        var own = Head(indexes, length);
        var isKnown = graph.Cast(
            Op("Less", own, graph.Indexes("items/unknown", [], [_unknown])),
            DataType.Float
        );
        graph.Node("ReduceSum", [Op("Mul", Counts, isKnown)], output: KnownEvents);

        // The shared scores and their order are stored twice: for a personalized list, and then for an anonymous one.
        var isAnonymous = graph.Cast(Op("Equal", KnownEvents, graph.Floats([], 0)), DataType.Int64);
        var offset = Op("Mul", isAnonymous, graph.Integers(_unknown + 1));
        var scored = Head(own, graph.Integers(ScoreTerms.MaxScoredItems));
        var neighbors = Flatten(
            Op(
                "Gather",
                graph.Indexes(NeighborsName, [_unknown + 1, ItemCounts.Width], _counts.Neighbors),
                scored
            )
        );
        var pool = Join(neighbors, indexes, WritePopular(offset, Op("Add", Top, length)));

        // An item can be in the pool several times. One of its places represents it, and collects its terms.
        var size = Op("Shape", pool);
        var places = graph.Cast(
            Op("Range", Scalar(graph.Integers(0)), Scalar(size), Scalar(graph.Integers(1))),
            DataType.Int32
        );
        var noPlaces = graph.Cast(
            Op("ConstantOfShape", graph.Integers(_unknown + 1)),
            DataType.Int32
        );
        var placeOf = Op("ScatterElements", noPlaces, pool, places);
        var representatives = Look(placeOf, pool);

        var similarity = WriteSimilarity(
            scored,
            isKnown,
            Head(representatives, Op("Shape", neighbors)),
            size
        );
        var personal = Op("ScatterElements", similarity, Look(placeOf, own), WriteOwnTerms());
        var scores = Op(
            "Add",
            WriteShared(Op("Add", pool, graph.Cast(offset, DataType.Int32))),
            personal
        );
        var candidates = Op("Slice", indexes, length, graph.Integers(int.MaxValue));
        graph.Node("GatherElements", [scores, Look(placeOf, candidates)], output: CandidateScores);
        WriteBest(
            pool,
            Op("Where", Op("Equal", representatives, places), scores, graph.Floats([], NoScore)),
            size
        );
    }

    private string Encode(string ids) =>
        graph.Node(
            "LabelEncoder",
            [ids],
            [
                TextList("keys_strings", _counts.Items),
                IntegerList(
                    "values_int64s",
                    Enumerable.Range(0, _unknown).Select(item => (long)item)
                ),
                Integer("default_int64", _unknown),
            ],
            domain: TransformExporter.MlDomain
        );

    private string WritePopular(string offset, string count)
    {
        int[] orders =
        [
            .. recommender.Personalized.Order,
            _unknown,
            .. recommender.Anonymous.Order,
            _unknown,
        ];
        var end = Op("Add", offset, Op("Min", count, graph.Integers(_unknown)));
        return Op("Slice", graph.Indexes("items/order", [orders.Length], orders), offset, end);
    }

    // The unknown item's score absorbs the terms that are added to it, because a float has too few digits for both.
    private string WriteShared(string indexes)
    {
        float[] scores =
        [
            .. recommender.Personalized.Scores,
            NoScore,
            .. recommender.Anonymous.Scores,
            NoScore,
        ];
        return Look(graph.Weights("items/scores", [scores.Length], scores), indexes);
    }

    private string WriteSimilarity(string scored, string isKnown, string places, string size)
    {
        var limit = graph.Integers(ScoreTerms.MaxScoredItems);
        var ages = Head(Ages, limit);
        var similarities = Op(
            "Gather",
            graph.Weights(SimilaritiesName, [_unknown + 1, ItemCounts.Width], _counts.Similarities),
            scored
        );
        var newest = Term(Op("Pow", graph.Floats([], 0.5f), ages), ScoreTerms.Similarity);
        var all = Term(
            Op("Pow", Op("Add", ages, graph.Floats([], 1)), graph.Floats([], -0.5f)),
            ScoreTerms.Similarity + 1
        );
        return Op("Relu", Op("Add", newest, all));

        string Term(string byAge, int term)
        {
            var weights = Op("Mul", byAge, Head(isKnown, limit));
            var sum = Op(
                "Max",
                Op("ReduceSum", weights),
                graph.Floats([], ScoreTerms.MinWeightSum)
            );
            var shares = Op(
                "Mul",
                Op("Div", weights, sum),
                graph.Floats([], ScoreTerms.SimilarityScale)
            );
            var parts = Flatten(
                Op("Mul", similarities, Op("Unsqueeze", shares, graph.Integers(1)))
            );
            var sums = graph.Node(
                "ScatterElements",
                [Op("Expand", graph.Floats([], 1), size), places, parts],
                [Text("reduction", "add")]
            );
            return Op("Mul", Op("Log", sums), Weight(term));
        }
    }

    private string WriteOwnTerms() =>
        Op(
            "Sum",
            Weight(ScoreTerms.Own),
            Op("Mul", Op("Log", Counts), Weight(ScoreTerms.Own + 1)),
            Op("Div", Weight(ScoreTerms.Own + 2), Op("Add", Ages, graph.Floats([], 1)))
        );

    private void WriteBest(string pool, string scores, string size)
    {
        var best = graph.Outputs(
            "TopK",
            [scores, Op("Min", Top, size)],
            attributes: null,
            count: 2
        );
        graph.Node("Identity", [best[0]], output: BestScores);
        graph.Node(
            "Gather",
            [graph.Texts([.. _counts.Items, ""]), Look(pool, best[1])],
            output: RecommenderGraph.BestItems
        );
    }

    private string Op(string type, params string[] inputs) => graph.Node(type, inputs);

    private string Weight(int term) => graph.Floats([], recommender.Weights[term]);

    // For single elements, it is several times as fast as Gather.
    private string Look(string values, string indexes) => Op("GatherElements", values, indexes);

    private string Head(string values, string count) =>
        Op("Slice", values, graph.Integers(0), count);

    private string Flatten(string values) => Op("Reshape", values, graph.Integers(-1));

    private string Scalar(string value) => Op("Squeeze", value);

    private string Join(params string[] parts) => graph.Node("Concat", parts, [Integer("axis", 0)]);
}
