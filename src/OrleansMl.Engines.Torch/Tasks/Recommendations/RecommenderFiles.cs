using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Writes a recommender's files, and reads the counts back for an update.</summary>
internal static class RecommenderFiles
{
    private const string PopularityName = "popularity";

    /// <param name="histories">The histories on which the export is checked.</param>
    public static void Write(
        ModelFiles files,
        ModelPlan plan,
        Recommender recommender,
        IEnumerable<(string Item, double Time)[]> histories
    )
    {
        var counts = recommender.Terms.Counts;
        var popularity = new NamedParameter(
            PopularityName,
            [counts.Items.Length, ItemCounts.Scales],
            counts.Popularity
        );
        var trained = new TrainedModelParameters(plan, [popularity])
        {
            WriteTask = graph => new RecommenderExporter(graph, recommender).Write(),
        };
        files.Write(
            [trained],
            CreateGolden((RecommendationPlan)plan.Heads[0].Task!, recommender, histories)
        );
    }

    public static ItemCounts Read(WarmStartInput start, double now)
    {
        using var file = File.OpenRead(start.OnnxPath);
        var graph = ModelProto.Parser.ParseFrom(file).Graph;
        var ids = graph
            .Node.Single(node => node.OpType == "LabelEncoder")
            .Attribute.Single(attribute => attribute.Strings.Count > 0);
        return new(
            [.. ids.Strings.Select(id => id.ToStringUtf8())],
            SafetensorsFile.Read(start.WeightsPath).Get(PopularityName).AsSingles().ToArray(),
            Table<int>(RecommenderExporter.NeighborsName),
            Table<float>(RecommenderExporter.SimilaritiesName),
            now
        );

        T[] Table<T>(string name)
            where T : struct =>
            MemoryMarshal
                .Cast<byte, T>(graph.Initializer.Single(tensor => tensor.Name == name).RawData.Span)
                .ToArray();
    }

    // Rounding may swap items with nearly equal scores, so only the scores are compared.
    private static GoldenSample CreateGolden(
        RecommendationPlan plan,
        Recommender recommender,
        IEnumerable<(string Item, double Time)[]> histories
    )
    {
        var ids = recommender.Terms.Counts.Items;
        List<string> texts = [];
        List<float> scores = [];
        foreach (var events in histories.Append([]))
        {
            texts.Add(
                JsonSerializer.Serialize(
                    events.Select(each => new object[] { each.Item, each.Time })
                )
            );
            var history = Array.ConvertAll(events, each =>
                (Item: Array.BinarySearch(ids, each.Item, StringComparer.Ordinal), each.Time)
            );
            recommender.Terms.SetHistory(
                Histories.Summarize(history.AsSpan(), Comparer<int>.Default)
            );
            HashSet<int> hidden = plan.Fit!.Repeats ? [] : [.. history.Select(each => each.Item)];
            scores.AddRange(recommender.Recommend(hidden).Select(each => each.Score));
        }

        var input = new InferenceTensor
        {
            Name = RecommendationPlan.HistoryInput,
            Datatype = "BYTES",
            Shape = [texts.Count, 1],
            Data = TensorValues.OfTexts(texts),
        };
        var seen = input with { Name = RecommendationPlan.SeenInput };
        var output = new InferenceTensor
        {
            Name = RecommenderGraph.BestScores,
            Datatype = "FP32",
            Shape = [scores.Count],
            Data = MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(scores)).ToArray(),
        };
        return new(plan.Interest is null ? [input] : [input, seen], [output]);
    }
}
