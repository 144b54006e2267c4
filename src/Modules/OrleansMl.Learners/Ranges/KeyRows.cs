using System.Buffers;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Ranges;

/// <summary>The rows of a request for a key, read for one version.</summary>
internal sealed class KeyRows
{
    /// <exception cref="Contracts.InvalidInputException">A row does not fit the version.</exception>
    public KeyRows(
        LearnerBinding binding,
        string key,
        IReadOnlyList<ReadOnlyMemory<byte>> rows,
        RangeServices services
    )
    {
        Model = binding.Model;
        Parsed = new KeyRow[rows.Count];
        var inputs = new ArrayBufferWriter<byte>();
        var written = new Range[rows.Count];
        for (var i = 0; i < rows.Count; i++)
        {
            var start = inputs.WrittenCount;
            Parsed[i] = binding.Reader.Read(
                binding.Reader.WithKey(rows[i], key).Span,
                inputs,
                Ignored
            );
            written[i] = start..inputs.WrittenCount;
        }
        Inputs = Model?.ToTensors(services.Json, inputs, written, Unseen) ?? [];
    }

    public SharedModel? Model { get; }

    public KeyRow[] Parsed { get; }

    public IReadOnlyList<InferenceTensor> Inputs { get; }

    public HashSet<string> Ignored { get; } = [];

    public List<CellNote> Unseen { get; } = [];
}
