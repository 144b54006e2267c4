using System.Runtime.InteropServices;

namespace OrleansMl.Client.Federated;

/// <summary>
/// State that a device keeps between rounds: weight-sized arrays required by strategies and encodings, and the last weights file.
/// </summary>
internal sealed class DeviceMemory(IDeviceStore store)
{
    /// <summary>The device's SCAFFOLD control variate, cᵢ.</summary>
    public const string Control = "control";

    /// <summary>The accumulated residual of top-k sparsification.</summary>
    public const string Residual = "residual";

    /// <summary>The weights that stay on the device.</summary>
    public const string Personal = "personal";

    /// <summary>The weights file from the previous round.</summary>
    public const string Base = "base";

    /// <summary>Overwrites values with the stored array, unless it is missing or has a different length.</summary>
    public async ValueTask RecallAsync(
        string what,
        string job,
        Memory<float> into,
        CancellationToken cancellationToken
    )
    {
        if (into.IsEmpty)
            return;
        var bytes = await store.ReadAsync(Entry(what, job), cancellationToken);
        if (bytes?.Length == into.Length * sizeof(float))
            bytes.CopyTo(MemoryMarshal.AsBytes(into.Span));
    }

    /// <summary>Reads the stored array; zeros if it is missing or has a different length, as after a model change.</summary>
    public async ValueTask<float[]> ReadAsync(
        string what,
        string job,
        int length,
        CancellationToken cancellationToken
    )
    {
        var values = new float[length];
        await RecallAsync(what, job, values, cancellationToken);
        return values;
    }

    public ValueTask WriteAsync(
        string what,
        string job,
        float[] values,
        CancellationToken cancellationToken
    ) =>
        store.WriteAsync(
            Entry(what, job),
            MemoryMarshal.AsBytes(values.AsSpan()).ToArray(),
            cancellationToken
        );

    public ValueTask<byte[]?> ReadFileAsync(
        string what,
        string job,
        CancellationToken cancellationToken
    ) => store.ReadAsync(Entry(what, job), cancellationToken);

    public ValueTask WriteFileAsync(
        string what,
        string job,
        byte[] file,
        CancellationToken cancellationToken
    ) => store.WriteAsync(Entry(what, job), file, cancellationToken);

    private static string Entry(string what, string job) => $"{what}-{job}";
}
