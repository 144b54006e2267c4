using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>
/// The state that a device keeps between rounds. The state consists of the last weights file and the per-weight arrays that training
/// algorithms and update compression need.
/// </summary>
internal sealed class DeviceMemory(IDeviceStore store)
{
    /// <summary>The device's SCAFFOLD control variate, cᵢ.</summary>
    public const string Control = "control";

    /// <summary>The accumulated residual of top-k sparsification.</summary>
    public const string Residual = "residual";

    /// <summary>The weights that stay on the device.</summary>
    public const string Personal = "personal";

    /// <summary>The personal weights that outlive a job. Their key is a <see cref="PersonalWeights.Lineage"/> instead of the job.</summary>
    public const string Lineage = "lineage";

    /// <summary>The index of the model that the device last trained in a job with several models, as one byte.</summary>
    public const string Cluster = "cluster";

    /// <summary>The weights file from the previous round.</summary>
    public const string Base = "base";

    /// <summary>The targets of the job's manifest. Without them, personal weights last for one job.</summary>
    public IReadOnlyList<DeviceTarget>? Targets { get; init; }

    /// <summary>Copies the stored array into the given values, unless the stored array is missing or has a different length.</summary>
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

    /// <summary>Reads the stored array. The method returns zeros if the stored array is missing or has a different length, as happens after the model changes.</summary>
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
