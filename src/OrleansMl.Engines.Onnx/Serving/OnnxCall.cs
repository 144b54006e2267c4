using System.Buffers;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Owns the native values of one call: first the inputs, then the outputs. Only string inputs go through the managed wrapper.</summary>
internal readonly struct OnnxCall(int inputs, int outputs) : IDisposable
{
    private readonly nint[] _values = new nint[inputs + outputs];
    private readonly (MemoryHandle Pin, OrtValue? Wrapper)[] _owners = new (
        MemoryHandle,
        OrtValue?
    )[inputs];

    /// <summary>Sets an input. Numbers are read in place, so the tensor must not be written until this call is disposed.</summary>
    public unsafe void SetInput(int index, InferenceTensor tensor)
    {
        var type = OnnxTensors.Check(tensor);
        ref var owner = ref _owners[index];
        if (type is TensorElementType.String)
        {
            owner.Wrapper = OnnxTensors.ToTexts(tensor);
            _values[index] = OnnxNativeApi.HandleOf(owner.Wrapper);
            return;
        }

        owner.Pin = tensor.Data.Pin();
        var shape = tensor.Shape as long[] ?? [.. tensor.Shape];
        _values[index] = OnnxNativeApi.CreateTensor(
            type,
            shape,
            owner.Pin.Pointer,
            tensor.Data.Length
        );
    }

    /// <summary>Runs the session, given the native names of the inputs and outputs.</summary>
    public void Run(InferenceSession session, RunOptions options, nint[] names) =>
        OnnxNativeApi.Run(session, options, names, _values, inputs);

    /// <summary>Copies an output, into rented memory if there is any.</summary>
    public InferenceTensor ReadOutput(
        int index,
        string name,
        long maxBytes,
        TensorMemory? memory
    ) => OnnxTensors.ToTensor(name, _values[inputs + index], maxBytes, memory);

    public void Dispose()
    {
        for (var i = 0; i < _values.Length; i++)
        {
            if (i < inputs && _owners[i].Wrapper is { } wrapper)
                wrapper.Dispose();
            else if (_values[i] != 0)
                OnnxNativeApi.Release(_values[i]);
        }

        // An output may share an input's memory, so nothing is unpinned earlier.
        for (var i = 0; i < inputs; i++)
            _owners[i].Pin.Dispose();
    }
}
