using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Client.Federated;

/// <summary>
/// Downloads the weights for a device's rounds. Skips weights that the device already has, and uses a delta if the cluster offers
/// one.
/// </summary>
/// <param name="connection">The connection to the cluster.</param>
/// <param name="memory">The storage for the last weights file, or null if the file is not kept.</param>
internal sealed class WeightsDownload(DeviceConnection connection, DeviceMemory? memory)
{
    /// <summary>Gets a task's base weights file and verifies its hash.</summary>
    public async Task<byte[]> GetAsync(
        string task,
        string job,
        BaseWeights expected,
        CancellationToken cancellationToken
    )
    {
        if (memory is null || expected.Bytes < WeightsDelta.LeastBytes)
            return await connection.GetWeightsAsync(task, expected, null, cancellationToken);
        var before = await memory.ReadFileAsync(DeviceMemory.Base, job, cancellationToken);
        if (before is not null && ArtifactId.Of(before) == expected.Sha256)
            return before;
        var file = await connection.GetWeightsAsync(task, expected, before, cancellationToken);
        await memory.WriteFileAsync(DeviceMemory.Base, job, file, cancellationToken);
        return file;
    }
}
