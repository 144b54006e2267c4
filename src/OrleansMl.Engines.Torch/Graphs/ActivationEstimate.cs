using OrleansMl.Engines.Torch.Graphs.Memory;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>Adds up what autograd would save, from the steps of a pass without gradients. Views of one buffer count once.</summary>
internal sealed class ActivationEstimate
{
    private readonly Dictionary<GraphValue, Buffer> _buffers = [];
    private readonly HashSet<GraphValue> _differentiated = [];

    /// <summary>The bytes so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>Notes that two values are the same tensor.</summary>
    public void RecordAlias(GraphValue value, GraphValue alias)
    {
        _buffers[alias] = BufferOf(value);
        if (NeedsGradient(value))
            _differentiated.Add(alias);
    }

    /// <summary>Returns the bytes of a value that a step computed; 0 for a view of a weight.</summary>
    public long BytesOf(GraphValue value) => BufferOf(value).Bytes;

    /// <summary>Accounts for one step.</summary>
    public void Record(NodeCall call, GraphValue[] results)
    {
        var inputs = call.Values.OfType<GraphValue>().ToList();
        var kind = call.Node.Kind;
        foreach (var result in results)
            _buffers[result] = IsView(kind) ? BufferOf(inputs[0]) : new Buffer(SizeOf(result));

        if (!inputs.Exists(NeedsGradient) || results.Length == 0)
            return;

        _differentiated.UnionWith(
            results.Where(result => result.Items.Any(item => item.is_floating_point()))
        );
        Bytes += TemporaryBytes(call, results[0]);
        foreach (
            var buffer in Saved(kind, inputs, results)
                .Select(BufferOf)
                .Where(buffer => !buffer.IsSaved)
        )
        {
            buffer.IsSaved = true;
            Bytes += buffer.Bytes;
        }
    }

    private static bool IsView(string kind) =>
        kind
            is "Identity"
                or "Reshape"
                or "Flatten"
                or "Squeeze"
                or "Unsqueeze"
                or "Transpose"
                or "Slice"
                or "Split"
                or "Expand"
                or FrozenMatrices.Kind;

    private static long SizeOf(GraphValue value) =>
        value.Items.Sum(item => item.numel() * item.ElementSize);

    /// <summary>Returns the bytes that an operator saves besides its inputs and outputs.</summary>
    private static long TemporaryBytes(NodeCall call, GraphValue result) =>
        call.Node.Kind switch
        {
            "Dropout" when call.Node.DropoutRatio > 0 => 2 * SizeOf(result),
            "MaxPool" => result.Tensor.numel() * sizeof(long),

            // The gates and the cell state of each time step.
            "LSTM" or "GRU" => 7 * SizeOf(result),

            // Without dropout, the fused kernel keeps no scores. With it, it keeps them before and after, and the mask.
            "FusedAttention" when call.Node.DropoutRatio > 0 => 3
                * sizeof(float)
                * result.Tensor.shape[..^1].Product()
                * call.Value(1).Tensor.shape[^1],
            _ => 0,
        };

    private IEnumerable<GraphValue> Saved(
        string kind,
        List<GraphValue> inputs,
        GraphValue[] results
    ) =>
        kind switch
        {
            _ when IsView(kind) => [],
            "Add"
            or "Sub"
            or "Sum"
            or "Neg"
            or "Cast"
            or "Concat"
            or "Pad"
            or "Gather"
            or "Dropout"
            or "Where"
            or "ReduceSum"
            or "ReduceMean"
            or "GlobalAveragePool"
            or "If"
            or "Loop"
            or "Scan" => [],
            "Relu" or "Sigmoid" or "Tanh" or "Softmax" or "LogSoftmax" or "Exp" or "Sqrt" =>
                results,

            // Each factor is saved for the gradient of the other.
            "Mul" or "MatMul" or "Gemm" or "FusedLinear" => inputs
                .Take(2)
                .Where((_, i) => NeedsGradient(inputs[1 - i])),
            "Attention" or "FusedAttention" => [.. inputs, .. results],
            _ => inputs,
        };

    private bool NeedsGradient(GraphValue value) =>
        _differentiated.Contains(value)
        || (!_buffers.ContainsKey(value) && value.Items.Any(item => item.requires_grad));

    // Parameters, constants and inputs exist anyway.
    private Buffer BufferOf(GraphValue value) => _buffers.GetValueOrDefault(value) ?? new Buffer(0);

    private sealed class Buffer(long bytes)
    {
        public long Bytes => bytes;

        public bool IsSaved { get; set; }
    }
}
