using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Services.Scoring;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Comparisons;

/// <summary>Opens the judged fit of a version that has learned its held-out rows.</summary>
internal static class JudgedModels
{
    /// <summary>Returns null if the version has no judged fit, or if an erasure has removed it.</summary>
    public static async Task<JudgedPredictions?> ReadAsync(
        ILocalArtifacts artifacts,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Judged is not { Predictions: { } artifact, Rows: > 0 })
            return null;

        using var lease = await artifacts.AcquireAsync(artifact, cancellationToken);
        var file = await DedicatedThread.RunAsync(
            () => SafetensorsFile.Read(lease.Path),
            cancellationToken
        );
        return JudgedPredictions.Of(file.Tensors, file.Metadata);
    }

    /// <summary>Loads a judged fit that learned only the training split; null if the version has none, or this silo has no engine.</summary>
    public static async Task<IInferenceSession?> LoadAsync(
        ILocalArtifacts artifacts,
        IInferenceEngine? engine,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    ) =>
        engine is not null
        && await ReadAsync(artifacts, version, cancellationToken)
            is { HoldsOutSplits: true, Model.IsEmpty: false } judged
            ? await DedicatedThread.RunAsync(
                () => engine.Load(judged, version.Signature),
                cancellationToken
            )
            : null;

    /// <summary>Loads the fit into the serving engine. Blocks.</summary>
    public static IInferenceSession Load(
        this IInferenceEngine engine,
        JudgedPredictions judged,
        ModelSignature signature
    )
    {
        var path = Path.Combine(Path.GetTempPath(), $"oml-judged-{Guid.NewGuid():N}.onnx");
        try
        {
            File.WriteAllBytes(path, judged.Model.Span);
            return engine.Load(path, signature);
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Returns calls that run a loaded fit instead of the served version.</summary>
    public static ScoringCalls WithSession(this ScoringCalls calls, IInferenceSession session) =>
        calls.WithModel(inputs =>
            DedicatedThread.RunAsync<IReadOnlyList<InferenceTensor>>(
                () => session.Run(inputs, []),
                CancellationToken.None
            )
        );
}
