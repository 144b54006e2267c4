using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Events;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Json;

/// <inheritdoc/>
internal sealed class ScalarInstanceWriter : IInstanceWriter
{
    private readonly InstanceColumn[] _columns;
    private readonly bool[] _isGiven;
    private readonly int _expected;
    private int _count;

    public ScalarInstanceWriter(ModelInputs inputs, int instances)
    {
        // The memory is not returned to the pool, since the caller may keep the tensors indefinitely.
        var memory = new TensorMemory();
        _columns = new InstanceColumn[inputs.Count];
        for (var i = 0; i < _columns.Length; i++)
            _columns[i] = new(inputs[i], memory, unseen: null, InstanceNames.Default);
        _isGiven = new bool[inputs.Count];
        _expected = instances;
    }

    public static bool Supports(ModelSignature signature) =>
        ModelInputs.Of(signature) is { HasAmbiguousNames: false, SharesColumns: false }
        && signature.Inputs.All(input =>
            input is { Columns: null, Optional: false, Shape: [_] or [_, 1] }
            && TensorElements.SizeOf(input.Datatype) is not null
        );

    public void Write(int input, ref Utf8JsonReader value)
    {
        if (
            _isGiven[input]
            || value.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject
        )
            throw Expected(input);

        _isGiven[input] = true;
        _columns[input].AppendScalar(ref value, _count, _expected);
    }

    public void EndInstance()
    {
        for (var i = 0; i < _columns.Length; i++)
        {
            if (!_isGiven[i] && !_columns[i].TryAppendMissing(_expected))
                throw Expected(i);
            _isGiven[i] = false;
        }

        _count++;
    }

    public IReadOnlyList<InferenceTensor> ToTensors() =>
        Array.ConvertAll(_columns, column => column.ToTensor(_count));

    private InvalidInputException Expected(int input) =>
        new($"{InstanceNames.Default.Of(_count, _columns[input].Name)}: expected one value.");
}
