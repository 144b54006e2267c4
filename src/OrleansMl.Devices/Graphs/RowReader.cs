using OrleansMl.Devices.Inputs;

namespace OrleansMl.Devices.Graphs;

/// <summary>Encodes examples for a graph on demand, so that a lazy collection never has to fit into memory.</summary>
/// <param name="model">The model, whose frozen encoder runs for examples that it has not seen.</param>
/// <param name="graph">The graph that takes the rows.</param>
/// <param name="examples">The raw examples.</param>
/// <param name="interruption">Stops the work.</param>
/// <param name="cacheBytes">The memory for rows that later epochs read again.</param>
internal sealed class RowReader(
    GraphModel model,
    BoundGraph graph,
    IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
    Interruption interruption,
    long cacheBytes = 0
) : IDisposable
{
    private const int EncoderBatch = 32;

    private readonly BoundGraph? _encoder = model.Manifest.Features is { } file
        ? new BoundGraph(model, file, null, interruption)
        : null;
    private readonly Dictionary<int, EncodedRow> _cache = [];
    private long _free = cacheBytes;

    public List<EncodedRow> Read(int[] indices)
    {
        List<EncodedRow> rows = [];
        foreach (var chunk in indices.Chunk(EncoderBatch))
            ReadChunk(chunk, rows);

        foreach (var row in rows)
        {
            if (_free > 0 && _cache.TryAdd(row.Index, row))
                _free -= row.Bytes;
        }
        return rows;
    }

    public void Dispose() => _encoder?.Dispose();

    private void ReadChunk(int[] indices, List<EncodedRow> rows)
    {
        List<EncodedRow> unseen = [];
        foreach (var index in indices)
        {
            interruption.Token.ThrowIfCancellationRequested();
            rows.Add(_cache.GetValueOrDefault(index) ?? Encode(index, unseen));
        }

        foreach (var group in _encoder?.Split(unseen) ?? [])
            ComputeFeatures(group);
    }

    private EncodedRow Encode(int index, List<EncodedRow> unseen)
    {
        var example = examples[index];
        var row = graph.Encode(example, index);
        if (_encoder is null)
            return row;

        var input = _encoder.Encode(example, index);
        row.Features = model.Features.Find(FeatureCache.KeyOf(input.Cells));
        if (row.Features is null)
        {
            // Both rows share the dictionary that the encoder's run fills.
            input.Features = [];
            row.Features = input.Features;
            unseen.Add(input);
        }
        return row;
    }

    private void ComputeFeatures(EncodedRow[] rows)
    {
        using var outputs = _encoder!.Run(rows, _encoder.Outputs);
        foreach (var (name, output) in _encoder.Outputs.Zip(outputs))
        {
            var shape = output.GetTensorTypeAndShape().Shape[1..];
            var data = output.GetTensorMutableRawData();
            var size = data.Length / rows.Length;
            for (var i = 0; i < rows.Length; i++)
                rows[i].Features![name] = new Cell(shape, data.Slice(i * size, size).ToArray());
        }

        foreach (var row in rows)
            model.Features.Add(FeatureCache.KeyOf(row.Cells), row.Features!);
    }
}
