using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>Embeds the cells of a column. The encoder is loaded only if an embedding is not cached.</summary>
internal sealed class Embedder(
    EncoderFile file,
    EncoderLoader load,
    EmbeddingCache? cache,
    DatasetJob job,
    ITrainingObserver observer,
    bool onGpu
) : IDisposable
{
    /// <summary>The GPU waits while the first batches of a chunk are decoded, so a chunk has many.</summary>
    private const int MinGpuCalls = 16;

    private readonly Lazy<IBulkModel> _model = new(() => load(file, onGpu));
    private readonly PackedImages? _images =
        file.InputType() is FeatureType.Image ? job.OpenImages() : null;

    /// <summary>The length of an embedding.</summary>
    public int Width { get; } = file.Width();

    /// <summary>How many cells to pass to <see cref="Embed"/>. Among many texts, there are enough of similar length to need little padding.</summary>
    public int ChunkSize =>
        onGpu ? CellsPerCall * Math.Max(MinGpuCalls, 2 * job.BatchThreads())
        : _images is null ? 512
        : 64;

    /// <summary>On a GPU slot, a sentence about where the encoder ran; otherwise null.</summary>
    public string? DeviceNote =>
        !onGpu || !_model.IsValueCreated
            ? null
            : _model.Value.Warning ?? $"{file.Encoder.Version} ran on {job.Device}.";

    /// <summary>The number of embeddings that were not cached.</summary>
    public long Computed { get; private set; }

    // On a CPU, a batch of photos is no faster, and the last bits of an embedding would depend on the other photos that are not cached.
    private int CellsPerCall =>
        (_images, onGpu) switch
        {
            (null, false) => 16,
            (null, true) => 128,
            (_, false) => 1,
            _ => 32,
        };

    /// <summary>Returns the embeddings of texts or image hashes, by cell.</summary>
    public Dictionary<string, float[]> Embed(IEnumerable<string> cells)
    {
        Dictionary<string, float[]> found = [];
        var missing = cells.Distinct().ToList();
        missing.RemoveAll(TakeFromCache);
        if (missing.Count == 0)
            return found;

        // The first trials of a search need the same rows at the same time.
        using var turn = cache?.Lock(KeyOf(missing[^1]), observer.Stop);
        missing.RemoveAll(TakeFromCache);
        var calls = missing.OrderBy(cell => cell.Length).Chunk(CellsPerCall).ToList();
        foreach (var (cell, embedding) in calls.SelectMany(call => call).Zip(RunAll(calls)))
        {
            found[cell] = embedding;
            cache?.Add(KeyOf(cell), embedding);
        }
        Computed += missing.Count;
        return found;

        bool TakeFromCache(string cell) =>
            cache?.Find(KeyOf(cell), Width) is { } cached && found.TryAdd(cell, cached);
    }

    public void Dispose()
    {
        if (_model.IsValueCreated)
            _model.Value.Dispose();
    }

    private string KeyOf(string cell) => EmbeddingCache.KeyOf(file.Encoder.Onnx.Hex, cell);

    private IEnumerable<float[]> RunAll(List<string[]> calls)
    {
        var results = new float[calls.Count][];
        try
        {
            Parallel.ForEach(
                Partitioner.Create(calls.Index(), EnumerablePartitionerOptions.NoBuffering),
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = job.BatchThreads(),
                    CancellationToken = observer.Stop,
                },
                call => results[call.Index] = Run(call.Item)
            );
        }
        catch (AggregateException error)
        {
            ExceptionDispatchInfo.Throw(error.InnerExceptions[0]);
        }
        return results.SelectMany(values => values.Chunk(Width));
    }

    private float[] Run(string[] cells)
    {
        var input = new InferenceTensor
        {
            Name = file.Encoder.Signature.Inputs[0].Name,
            Datatype = "BYTES",
            Shape = [cells.Length, 1],
            Data = TensorValues.OfBytes([
                .. cells.Select(cell => _images?.Read(cell) ?? Encoding.UTF8.GetBytes(cell)),
            ]),
        };
        var output = _model.Value.Run([input])[0];
        var values = MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray();
        observer.OnActivity();
        return values.Length == cells.Length * Width && Array.TrueForAll(values, float.IsFinite)
            ? values
            : throw new InvalidInputException(
                $"The encoder {file.Encoder.Version} returned an invalid embedding for a row of {job.Dataset.Id}: expected {Width} finite numbers. Check the encoder's preprocessing."
            );
    }
}
