using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>The inputs and outputs of a recommender's ONNX graph, which scores one history per run. No feature can have these names.</summary>
public static class RecommenderGraph
{
    /// <summary>The history's distinct items, newest first; at least one, which may be unknown.</summary>
    public const string Items = "history/items";

    public const string Ages = "history/ages";
    public const string Counts = "history/counts";

    /// <summary>Items to score in any case; at least one, which may be unknown.</summary>
    public const string Candidates = "request/candidates";

    public const string Top = "request/top";
    public const string BestItems = "best/items";
    public const string BestScores = "best/scores";
    public const string CandidateScores = "candidates/scores";

    /// <summary>The number of events with known items.</summary>
    public const string KnownEvents = "history/known";

    /// <summary>The score of an unknown item, and of the padding after the best items.</summary>
    public const float NoScore = -1e9f;

    internal static ModelSignature Signature { get; } =
        new()
        {
            Inputs =
            [
                Vector(Items, "BYTES"),
                Vector(Ages, "FP32"),
                Vector(Counts, "FP32"),
                Vector(Candidates, "BYTES"),
                Vector(Top, "INT64", 1),
            ],
            Outputs =
            [
                Vector(BestItems, "BYTES"),
                Vector(BestScores, "FP32"),
                Vector(CandidateScores, "FP32"),
                Vector(KnownEvents, "FP32", 1),
            ],
        };

    private static TensorSignature Vector(string name, string datatype, long length = -1) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [length],
        };
}
