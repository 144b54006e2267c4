using System.Collections.Frozen;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.ML.OnnxRuntime;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>The names of a model's inputs and outputs as null-terminated UTF-8, encoded once.</summary>
internal sealed class NativeNames(InferenceSession session)
{
    private readonly FrozenDictionary<string, byte[]> _names = session
        .InputNames.Concat(session.OverridableInitializerMetadata.Keys)
        .Concat(session.OutputNames)
        .Distinct(StringComparer.Ordinal)
        .ToFrozenDictionary(name => name, Encode, StringComparer.Ordinal);

    /// <summary>Returns a pointer that is valid while this object is reachable.</summary>
    public nint this[string name] => Marshal.UnsafeAddrOfPinnedArrayElement(_names[name], 0);

    private static byte[] Encode(string name)
    {
        var bytes = GC.AllocateArray<byte>(Encoding.UTF8.GetByteCount(name) + 1, pinned: true);
        Encoding.UTF8.GetBytes(name, bytes);
        return bytes;
    }
}
