using System.Runtime.InteropServices;
using System.Security.Cryptography;
using OrleansMl.Core.Serving.Prediction;

namespace OrleansMl.Core.Serving.Sequences;

/// <summary>
/// The cluster-wide key of a sequence: model, version reference as written, caller and ID. Callers cannot continue or discover each other's
/// sequences, and sequences of different references do not collide.
/// </summary>
public static class SequenceKey
{
    private const int MaxPlainLength = 64;

    /// <summary>Builds the key, in printable ASCII.</summary>
    public static string Of(in InferenceCall call, string sequence) =>
        $"{call.Model}/{Part(call.Reference)}/{Part(call.Caller)}/{Part(sequence)}";

    /// <summary>Extracts the model name from a key.</summary>
    public static string ModelOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return key[..key.IndexOf('/', StringComparison.Ordinal)];
    }

    /// <summary>Encodes a key segment: verbatim if short and plain, otherwise hashed. Hashes have a prefix that no plain segment has.</summary>
    public static string Part(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length == 0)
            return "~";
        var isPlain = text.Length <= MaxPlainLength;
        for (var i = 0; isPlain && i < text.Length; i++)
            isPlain =
                char.IsAsciiLetterOrDigit(text[i]) || text[i] is '.' or '_' or '-' or ':' or '@';
        return isPlain
            ? text
            : $"~{Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan())))}";
    }
}
