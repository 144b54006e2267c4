using System.Runtime.InteropServices;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>
/// Calls LibTorch's fused LSTM and GRU through its stable C interface. TorchSharp has them only as modules that own their weights,
/// which gradients cannot flow out of.
/// </summary>
internal static partial class RecurrentKernels
{
    private const string Library = "torch_cpu";

    /// <summary>LibTorch 2.10, whose encoding of arguments this class uses.</summary>
    private const ulong AbiVersion = (2UL << 56) | (10UL << 48);

    /// <summary>Runs one layer in one direction, and returns its outputs followed by its final states.</summary>
    /// <returns>Null if the kernel failed. The interface gives no reason, so the caller repeats the work with operators that do.</returns>
    public static Tensor[]? TryRun(string kernel, Tensor steps, Tensor[] states, Tensor[] weights)
    {
        if (steps.device_type is not (DeviceType.CPU or DeviceType.CUDA))
            return null;

        // cuDNN can differentiate only a pass that was marked as training.
        nint isTraining = is_grad_enabled() ? 1 : 0;

        // The arguments after the weights: has_biases, num_layers, dropout, train, bidirectional and batch_first.
        nint[] values =
        [
            Copy(steps),
            states is [var only] ? Copy(only) : List(states),
            List(weights),
            1,
            1,
            0,
            isTraining,
            0,
            0,
        ];
        return CallDispatcher(kernel, "input", values, AbiVersion) == 0
            ? Array.ConvertAll(values[..(1 + states.Length)], Tensor.UnsafeCreateTensor)
            : null;
    }

    // The call takes ownership of its arguments.
    private static nint Copy(Tensor x)
    {
        Check(NewTensorHandle(x.Handle, out var copy));
        return copy;
    }

    private static nint List(Tensor[] items)
    {
        Check(NewList((nuint)items.Length, out var list));
        foreach (var item in items)
            Check(Append(list, Copy(item)));
        return list;
    }

    private static void Check(int status)
    {
        if (status != 0)
            throw new InvalidOperationException(
                "LibTorch could not pass an argument to its recurrent kernel."
            );
    }

    [LibraryImport(
        Library,
        EntryPoint = "torch_call_dispatcher",
        StringMarshalling = StringMarshalling.Utf8
    )]
    private static partial int CallDispatcher(
        string name,
        string overload,
        [In, Out] nint[] values,
        ulong version
    );

    [LibraryImport(Library, EntryPoint = "aoti_torch_new_tensor_handle")]
    private static partial int NewTensorHandle(nint tensor, out nint copy);

    [LibraryImport(Library, EntryPoint = "torch_new_list_reserve_size")]
    private static partial int NewList(nuint capacity, out nint list);

    [LibraryImport(Library, EntryPoint = "torch_list_push_back")]
    private static partial int Append(nint list, nint item);
}
