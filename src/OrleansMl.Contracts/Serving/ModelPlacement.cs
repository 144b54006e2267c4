using static System.FormattableString;

namespace OrleansMl.Contracts.Serving;

/// <summary>Where one silo runs a model version whose serving policy requests a GPU.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelPlacement")]
public sealed record ModelPlacement
{
    /// <summary>The silo's name.</summary>
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>The device: <c>cpu</c>, or a GPU such as <c>cuda:0</c> or <c>webgpu:0</c>.</summary>
    [Id(1)]
    public required string Device { get; init; }

    /// <summary>Why the version runs on the CPU; null if it runs on a GPU.</summary>
    [Id(2)]
    public string? Fallback { get; init; }

    /// <summary>The number of graph nodes that the GPU leaves to the CPU, by operator type; null if the whole version runs on the CPU.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, int>? CpuNodes { get; init; }

    /// <summary>Returns the device, with the reason for a fallback or the graph nodes that run on the CPU.</summary>
    public string Describe()
    {
        if (Fallback is not null)
            return $"{Device}. {Fallback}";
        if (CpuNodes is not { Count: > 0 })
            return Device;

        var nodes = CpuNodes
            .OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => Invariant($"{pair.Value} {pair.Key}"));
        return $"{Device}, with these graph nodes on the CPU: {string.Join(", ", nodes)}";
    }
}
