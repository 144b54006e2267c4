using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>
/// The functions of ONNX Runtime's C API that every prediction calls. For each tensor of each call, the managed wrapper allocates a
/// finalizable object, encodes the name and copies the shape several times, which shows in the latency of a small model.
/// </summary>
/// <remarks>Failures throw <see cref="OnnxRuntimeException"/>, as in the wrapper.</remarks>
internal static unsafe class OnnxNativeApi
{
    // The first version that has all of these functions.
    private const uint Version = 24;

    // Positions in the struct OrtApi of onnxruntime_c_api.h. Later versions only append to it.
    private const int RunSlot = 9;
    private const int CreateTensorWithDataSlot = 49;
    private const int GetTensorMutableDataSlot = 51;
    private const int ReleaseValueSlot = 96;
    private const int GetStringElementLengthSlot = 127;
    private const int GetStringElementSlot = 128;
    private const int RegisterAllocatorSlot = 144;
    private const int CreateArenaSettingsSlot = 156;
    private const int ReleaseArenaSettingsSlot = 157;
    private const int GetAssignedSubgraphsSlot = 407;
    private const int GetSubgraphProviderSlot = 408;
    private const int GetSubgraphNodesSlot = 409;
    private const int GetNodeOperatorSlot = 412;
    private const int GetTypeAndShapeReferenceSlot = 414;

    private static readonly nint* Functions = Load();

    // OrtMemoryInfo.DefaultInstance has the memory type CpuOutput, with which the WebGPU plug-in aborts the process for some graphs.
    private static readonly OrtMemoryInfo CpuMemoryInfo = new(
        OrtMemoryInfo.allocatorCPU,
        OrtAllocatorType.DeviceAllocator,
        0,
        OrtMemType.Default
    );
    private static readonly nint CpuMemory = CpuMemoryInfo.DangerousGetHandle();

    /// <summary>Creates a value over pinned memory. The caller releases the value before it unpins the memory.</summary>
    public static nint CreateTensor(TensorElementType type, long[] shape, void* data, int bytes)
    {
        var create = (delegate* unmanaged<
            nint,
            void*,
            nuint,
            long*,
            nuint,
            TensorElementType,
            nint*,
            nint>)
            Functions[CreateTensorWithDataSlot];

        nint value;
        fixed (long* dimensions = shape)
            Check(
                create(CpuMemory, data, (nuint)bytes, dimensions, (nuint)shape.Length, type, &value)
            );
        return value;
    }

    /// <summary>Runs a session.</summary>
    /// <param name="session">The session, which must not be disposed during the call.</param>
    /// <param name="options">The options of the call.</param>
    /// <param name="names">Pointers to the null-terminated names of the inputs, and then of the outputs.</param>
    /// <param name="values">The input values, and then a zero for each output, which is replaced by a value that the caller releases.</param>
    /// <param name="inputs">The number of inputs.</param>
    public static void Run(
        InferenceSession session,
        RunOptions options,
        nint[] names,
        nint[] values,
        int inputs
    )
    {
        var run = (delegate* unmanaged<nint, nint, nint*, nint*, nuint, nint*, nuint, nint*, nint>)
            Functions[RunSlot];
        var outputs = (nuint)(names.Length - inputs);

        fixed (
            nint* name = names,
                value = values
        )
            Check(
                run(
                    HandleOf(session),
                    options.DangerousGetHandle(),
                    name,
                    value,
                    (nuint)inputs,
                    name + inputs,
                    outputs,
                    value + inputs
                )
            );
    }

    /// <summary>Returns a tensor's element type and shape.</summary>
    public static (TensorElementType Type, long[] Shape) Describe(nint value)
    {
        var describe = (delegate* unmanaged<nint, TensorElementType*, long**, nuint*, nint>)
            Functions[GetTypeAndShapeReferenceSlot];

        TensorElementType type;
        long* dimensions;
        nuint rank;
        Check(describe(value, &type, &dimensions, &rank));
        return (type, new ReadOnlySpan<long>(dimensions, (int)rank).ToArray());
    }

    /// <summary>Returns the first bytes of a numeric tensor. They are valid until the value is released.</summary>
    public static ReadOnlySpan<byte> DataOf(nint value, int bytes)
    {
        var get = (delegate* unmanaged<nint, void**, nint>)Functions[GetTensorMutableDataSlot];

        void* data;
        Check(get(value, &data));
        return new(data, bytes);
    }

    /// <summary>Returns the length in bytes of an element of a string tensor.</summary>
    public static long StringLength(nint value, int index)
    {
        var get = (delegate* unmanaged<nint, nuint, nuint*, nint>)
            Functions[GetStringElementLengthSlot];

        nuint length;
        Check(get(value, (nuint)index, &length));
        return (long)length;
    }

    /// <summary>Copies an element of a string tensor.</summary>
    public static void CopyString(nint value, int index, Span<byte> target)
    {
        var get = (delegate* unmanaged<nint, nuint, nuint, byte*, nint>)
            Functions[GetStringElementSlot];

        fixed (byte* start = target)
            Check(get(value, (nuint)target.Length, (nuint)index, start));
    }

    /// <summary>Lists each node's operator and execution provider, which the wrapper does not expose. The session must have recorded them.</summary>
    public static List<(string Operator, string Provider)> ListAssignments(InferenceSession session)
    {
        List<(string, string)> nodes = [];
        foreach (var subgraph in ReadList(GetAssignedSubgraphsSlot, HandleOf(session)))
        {
            var provider = ReadText(GetSubgraphProviderSlot, subgraph);
            foreach (var node in ReadList(GetSubgraphNodesSlot, subgraph))
                nodes.Add((ReadText(GetNodeOperatorSlot, node), provider));
        }
        return nodes;
    }

    /// <summary>Creates the arena that sessions can share. The wrapper's settings cannot hold a limit of 4 GiB or more.</summary>
    public static void RegisterArena(long maxBytes)
    {
        const int GrowAsRequested = 1;
        const int Default = -1;
        var create = (delegate* unmanaged<nuint, int, int, int, nint*, nint>)
            Functions[CreateArenaSettingsSlot];
        var register = (delegate* unmanaged<nint, nint, nint, nint>)
            Functions[RegisterAllocatorSlot];
        using var memory = new OrtMemoryInfo(
            OrtMemoryInfo.allocatorCPU,
            OrtAllocatorType.ArenaAllocator,
            0,
            OrtMemType.Default
        );

        nint settings;
        Check(create((nuint)maxBytes, GrowAsRequested, Default, Default, &settings));
        var status = register(
            OrtEnv.Instance().DangerousGetHandle(),
            memory.DangerousGetHandle(),
            settings
        );
        ((delegate* unmanaged<nint, void>)Functions[ReleaseArenaSettingsSlot])(settings);
        Check(status);
    }

    /// <summary>Releases a value.</summary>
    public static void Release(nint value) =>
        ((delegate* unmanaged<nint, void>)Functions[ReleaseValueSlot])(value);

    /// <summary>Returns the native value of a wrapper, which still owns it.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Handle")]
    public static extern nint HandleOf(OrtValue value);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Handle")]
    private static extern nint HandleOf(InferenceSession session);

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod, Name = "VerifySuccess")]
    private static extern void Throw(
        [UnsafeAccessorType("Microsoft.ML.OnnxRuntime.NativeApiStatus, Microsoft.ML.OnnxRuntime")]
            object? type,
        nint status
    );

    private static ReadOnlySpan<nint> ReadList(int slot, nint owner)
    {
        nint* items;
        nuint count;
        Check(
            ((delegate* unmanaged<nint, nint**, nuint*, nint>)Functions[slot])(
                owner,
                &items,
                &count
            )
        );
        return new(items, (int)count);
    }

    private static string ReadText(int slot, nint owner)
    {
        nint text;
        Check(((delegate* unmanaged<nint, nint*, nint>)Functions[slot])(owner, &text));
        return Marshal.PtrToStringUTF8(text) ?? "";
    }

    private static void Check(nint status)
    {
        if (status != 0)
            Throw(null, status);
    }

    private static nint* Load()
    {
        // Searching from the wrapper's assembly finds the library that the wrapper has loaded.
        var library = NativeLibrary.Load("onnxruntime", typeof(InferenceSession).Assembly, null);
        var getBase = (delegate* unmanaged<nint*>)NativeLibrary.GetExport(library, "OrtGetApiBase");
        var functions = ((delegate* unmanaged<uint, nint*>)getBase()[0])(Version);
        return functions is not null
            ? functions
            : throw new NotSupportedException($"ONNX Runtime 1.{Version} or later is required.");
    }
}
