using System.Runtime.InteropServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Client.Federated;

/// <summary>The parts of an evaluation or statistics round that do not depend on the device's examples.</summary>
internal static class MeasurementWork
{
    /// <summary>Downloads the weights of the version that the round compares with the job's model.</summary>
    public static async Task<DeviceWeights> DownloadAsync(
        DeviceConnection connection,
        LocalTask task,
        DeviceFile file,
        CancellationToken cancellationToken
    )
    {
        using var response = await connection.GetFileAsync(
            task.Job,
            file.Sha256,
            offset: 0,
            cancellationToken
        );
        byte[] content;
        try
        {
            content = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        }
        catch (HttpRequestException error)
        {
            throw new OrleansMlException(
                $"The download of the compared model's weights broke off: {error.Message}",
                error
            );
        }

        return ArtifactId.Of(content) == file.Sha256
            ? new DeviceWeights(
                task.Weights.Layout,
                RoundFile.Read(SafetensorsFile.Read(content), task.Weights.Layout)
            )
            : throw new OrleansMlException(
                $"The compared model's weights do not have the SHA-256 {file.Sha256}."
            );
    }

    /// <summary>Runs a simulated device's statistics task, which has no weights.</summary>
    public static async Task<PendingUpdate> CountAsync(
        CheckInResponse response,
        LocalTraining count,
        CancellationToken cancellationToken
    )
    {
        var task = new LocalTask
        {
            Job = response.Job!,
            Round = response.Round ?? 0,
            Plan = response.Plan!,
            Weights = new DeviceWeights(new([], 0), []),
            Base = default,
            Remaining = TimeSpan.FromSeconds(response.RemainingSeconds ?? 0),
        };
        var sums = (await count(task, cancellationToken)).Sums
            ?? throw new InvalidOperationException(
                "A statistics round needs the class Device. Remove the capability 'statistics'."
            );
        return Finish(response, sums);
    }

    /// <summary>Turns the device's sums into an update that is ready to be sent or masked. They never exceed the plan's clipping norm.</summary>
    public static PendingUpdate Finish(
        CheckInResponse response,
        float[] sums,
        SkippedExamples? skipped = null
    )
    {
        var update = new PendingUpdate
        {
            Task = response,
            Examples = 1,
            State = [],
            Skipped = skipped,
        };
        if (response.Plan!.Secure is not null)
        {
            update.Unmasked = MemoryMarshal.AsBytes(sums.AsSpan()).ToArray();
            return update;
        }

        LocalNoise.Add(sums, response.Plan.Privacy);
        var builder = new SafetensorsBuilder();
        MemoryMarshal
            .AsBytes(sums.AsSpan())
            .CopyTo(builder.Add(DeviceMeasurement.Tensor, SafetensorsType.F32, [sums.Length]));
        var metadata = new Dictionary<string, string> { ["examples"] = "1" };
        skipped?.AddTo(metadata, response.Plan);
        update.File = builder.ToBytes(metadata);
        return update;
    }
}
