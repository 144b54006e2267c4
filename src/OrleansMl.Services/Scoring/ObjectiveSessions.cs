using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Services.Scoring;

/// <summary>Loads an objective's graph into the serving engine, which reads only files.</summary>
internal static class ObjectiveSessions
{
    /// <summary>Writes the graph into a folder, which must outlive the session, and loads it.</summary>
    public static IInferenceSession Load(
        this ObjectiveScoring graph,
        IInferenceEngine engine,
        DirectoryInfo folder
    )
    {
        var path = Path.Combine(folder.FullName, "objective.onnx");
        using (var file = File.Create(path))
            graph.Model.Write(file);

        return engine.Load(path, graph.Signature);
    }
}
