using System.Runtime.InteropServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Engines.Onnx.Serving.Sharing;

/// <summary>Gives sessions with equal tokenizers one instance, because a vocabulary takes megabytes. Thread-safe.</summary>
internal static class SharedTokenizers
{
    private static readonly Lock s_lock = new();
    private static readonly Dictionary<object, WeakReference<TextTokenizer>> s_known = [];

    public static TextTokenizer Get(TextInput input)
    {
        var hash = ArtifactId.Of(MemoryMarshal.AsBytes(input.Tokenizer.AsSpan()));
        var key = (hash, input.Prompt, input.Strip);
        lock (s_lock)
        {
            if (s_known.TryGetValue(key, out var known) && known.TryGetTarget(out var shared))
                return shared;
        }

        var created = input.CreateTokenizer();
        lock (s_lock)
        {
            foreach (var (unused, _) in s_known.Where(each => !each.Value.TryGetTarget(out _)))
                s_known.Remove(unused);
            s_known[key] = new(created);
        }

        return created;
    }
}
