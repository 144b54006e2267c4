using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Routing;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Reads and caches the preprocessing of versions whose predictions are explained. Thread-safe.</summary>
public sealed class InputSplitters(IModelSource source, ILocalArtifacts artifacts) : IDatabaseCache
{
    // Each may hold a tokenizer's vocabulary.
    private const int MaxCached = 8;

    private readonly ConcurrentDictionary<ModelVersionId, InputSplitter> _cached = new();

    /// <summary>Returns a version's splitter. A pipeline has no preprocessing of its own.</summary>
    public async ValueTask<InputSplitter> GetAsync(
        ModelVersionId version,
        ModelSignature signature,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        if (!signature.Inputs.Any(input => input.Preprocessed))
            return InputSplitter.None;
        if (_cached.TryGetValue(version, out var known))
            return known;
        if (
            await source.FindVersionAsync(version, cancellationToken)
            is not { Pipeline: null } record
        )
            return InputSplitter.None;

        using var file = await artifacts.AcquireAsync(record.Onnx, cancellationToken);
        await using var onnx = File.OpenRead(file.Path);
        var splitter = await DedicatedThread.RunAsync(
            () => InputSplitter.Read(onnx),
            cancellationToken
        );
        if (_cached.Count >= MaxCached)
            _cached.Clear();
        _cached[version] = splitter;
        return splitter;
    }

    /// <inheritdoc/>
    public void DropCached() => _cached.Clear();
}
