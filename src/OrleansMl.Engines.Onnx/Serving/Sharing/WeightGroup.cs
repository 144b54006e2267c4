using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving.Sharing;

/// <summary>
/// The weights of one model, mapped from their files and prepacked for the CPU, for all sessions that have the same. ONNX Runtime
/// never removes a prepacked weight from its container, so later sessions add none.
/// </summary>
internal sealed class WeightGroup : IDisposable
{
    private readonly Dictionary<ArtifactId, MappedFile> _files = [];

    public WeightGroup(long id, ModelPartFiles files, IEnumerable<ArtifactPart> parts)
    {
        Id = id;
        Scope = files.Scope;
        try
        {
            foreach (var part in parts)
            {
                _files[part.Id] = new MappedFile(files.Paths[part]);
                Bytes += part.Bytes;
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public long Id { get; }

    public string Scope { get; }

    public long Bytes { get; }

    public PrePackedWeightsContainer Prepacked { get; } = new();

    /// <summary>The number of sessions. Guarded by the lock of <see cref="WeightGroups"/>.</summary>
    public int Users { get; set; }

    public bool Contains(ArtifactPart part) => _files.ContainsKey(part.Id);

    /// <summary>Wraps a tensor's mapped data, without copying it.</summary>
    public OrtValue CreateValue(ShareableTensor tensor) =>
        OrtValue.CreateTensorValueWithData(
            OrtMemoryInfo.DefaultInstance,
            tensor.Type,
            tensor.Shape,
            _files[tensor.Part.Id].Address,
            tensor.Part.Bytes
        );

    public void Dispose()
    {
        Prepacked.Dispose();
        foreach (var file in _files.Values)
            file.Dispose();
    }
}
