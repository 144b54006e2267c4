using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Rounds;

/// <summary>Manages round files: local artifact copies, scratch space and uploads to the store. Thread-safe.</summary>
internal sealed class RoundFiles(
    IArtifactStore store,
    ILocalArtifacts artifacts,
    UpdateBuffers buffers
)
{
    private const int MaxMemoryBytes = 1 << 20;
    private const int BufferBytes = 1 << 16;

    /// <summary>Returns the owner ID that references an active round's artifacts, including the ledger's updates.</summary>
    public static string Owner(string job, int round) => $"federated/{job}/{round}";

    /// <summary>Gets a local file for an artifact, valid until the lease is disposed.</summary>
    public Task<IArtifactLease> AcquireAsync(ArtifactId id, CancellationToken cancellationToken) =>
        artifacts.AcquireAsync(id, cancellationToken);

    /// <summary>Opens an update from the nearest source: its ledger row, this silo's memory, or a file.</summary>
    public async Task<HeldUpdate> OpenAsync(
        RoundForm form,
        UpdateEntry update,
        CancellationToken cancellationToken
    )
    {
        if (!update.Inline.IsEmpty)
            return new HeldUpdate(form.Open(update.Inline), null);
        if (buffers.Take(update.Content) is { } buffer)
            return Open(buffer, () => form.Open(buffer.Memory));
        var lease = await artifacts.AcquireAsync(update.Content, cancellationToken);
        return Open(lease, () => form.Open(File.OpenHandle(lease.Path)));
    }

    /// <summary>Opens the previous round's weight change. Returns null if cosine screening is off or there is no previous round.</summary>
    public async Task<PreviousRoundDelta?> OpenLastStepAsync(
        RoundForm form,
        CancellationToken cancellationToken
    )
    {
        if (form.Brief is not { Spec.Screening.MinCosine: > -1, PreviousBase: { } before })
            return null;
        var leases = new List<IArtifactLease>();
        try
        {
            leases.Add(await artifacts.AcquireAsync(form.Plan.Base, cancellationToken));
            leases.Add(await artifacts.AcquireAsync(before, cancellationToken));
            return new PreviousRoundDelta(form.Layout, leases[0].Path, leases[1].Path, leases);
        }
        catch
        {
            foreach (var lease in leases)
                lease.Dispose();
            throw;
        }
    }

    /// <summary>Creates a spool stream: in memory for small data, otherwise a temporary file that is deleted on close.</summary>
    /// <param name="bytes">The estimated size.</param>
    public static Stream Spool(long bytes) =>
        bytes <= MaxMemoryBytes
            ? new MemoryStream((int)bytes)
            : new FileStream(
                Path.Combine(Path.GetTempPath(), $"oml-round-{Guid.NewGuid():N}"),
                FileMode.CreateNew,
                FileAccess.ReadWrite,
                FileShare.None,
                BufferBytes,
                FileOptions.DeleteOnClose
            );

    /// <summary>Stores a stream's entire contents.</summary>
    public async Task<ArtifactInfo> PutAsync(Stream written, CancellationToken cancellationToken)
    {
        written.Position = 0;
        return await store.PutAsync(written, cancellationToken);
    }

    /// <summary>Stores a file.</summary>
    public async Task<ArtifactInfo> PutAsync(string path, CancellationToken cancellationToken)
    {
        await using var file = new FileStream(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.Read,
            BufferBytes,
            FileOptions.Asynchronous | FileOptions.SequentialScan
        );
        return await store.PutAsync(file, cancellationToken);
    }

    /// <summary>Stores an ONNX file.</summary>
    public async Task<ArtifactInfo> PutModelAsync(string path, CancellationToken cancellationToken)
    {
        await using var file = File.OpenRead(path);
        return await store.PutModelAsync(file, cancellationToken);
    }

    private static HeldUpdate Open(IDisposable keeper, Func<UpdateFile> open)
    {
        try
        {
            return new HeldUpdate(open(), keeper);
        }
        catch
        {
            keeper.Dispose();
            throw;
        }
    }
}
