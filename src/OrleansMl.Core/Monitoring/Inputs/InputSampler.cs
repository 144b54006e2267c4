using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Samples the rows of one window on one silo. Once it is full, most rows cost one random number. Not thread-safe.</summary>
/// <param name="seed">Differs between silos.</param>
internal sealed class InputSampler(SamplePlan plan, ulong seed)
{
    private readonly PriorityQueue<float[], int> _rows = new(
        Comparer<int>.Create((a, b) => b.CompareTo(a))
    );
    private readonly List<(int Row, float[] Values)> _taken = [];
    private readonly bool _hasMatrix = plan.Inputs.Any(input => input.Matrix is not null);
    private SplitMix64 _random = new(seed);

    /// <param name="imputed">The cells that were missing, by row and column.</param>
    public void Add(WatchedCall call, int rows, HashSet<(int Row, string Column)>? imputed)
    {
        _taken.Clear();
        for (var row = 0; row < rows; row++)
        {
            var priority = (int)_random.Next();
            if (
                _rows.Count == plan.MaxRows
                && _rows.TryPeek(out _, out var highest)
                && priority >= highest
            )
                continue;

            var values = new float[plan.Inputs.Count];
            if (_rows.Count == plan.MaxRows)
                _rows.Dequeue();
            _rows.Enqueue(values, priority);
            _taken.Add((row, values));
        }

        if (_taken.Count == 0)
            return;

        var tensors = _hasMatrix
            ? [.. call.Inputs.SelectMany(input => PackedInputs.Unpack(plan.Signature, input))]
            : call.Inputs;
        for (var column = 0; column < plan.Inputs.Count; column++)
            Fill(column, tensors, rows, imputed);
    }

    public InputSample ToSample() =>
        new()
        {
            Priorities = MemoryMarshal
                .AsBytes<int>([.. _rows.UnorderedItems.Select(row => row.Priority)])
                .ToArray(),
            Values = MemoryMarshal
                .AsBytes<float>([.. _rows.UnorderedItems.SelectMany(row => row.Element)])
                .ToArray(),
        };

    private void Fill(
        int column,
        IReadOnlyList<InferenceTensor> tensors,
        int rows,
        HashSet<(int Row, string Column)>? imputed
    )
    {
        var input = plan.Inputs[column];
        var tensor = tensors.FirstOrDefault(each => each.Name == input.Tensor.Name);
        var isReadable =
            tensor is not null
            && TensorElement.Elements(tensor) == rows
            && (tensor.Datatype == TensorDatatypes.Bytes)
                == (input.Tensor.Datatype == TensorDatatypes.Bytes);
        var offset = 0;
        var next = 0;
        foreach (var (row, values) in _taken)
        {
            if (!isReadable || imputed?.Contains((row, input.Column.Name)) == true)
                values[column] = float.NaN;
            else if (tensor!.Datatype != TensorDatatypes.Bytes)
                values[column] = input.Encode(
                    TensorElement.Number(tensor.Datatype, tensor.Data.Span, row)
                );
            else
            {
                // Strings can only be read in order.
                string? category = null;
                for (; next <= row; next++)
                    category = TensorElement.Category(
                        tensor.Datatype,
                        tensor.Data.Span,
                        next,
                        ref offset
                    );
                values[column] = input.Encode(category);
            }
        }
    }
}
