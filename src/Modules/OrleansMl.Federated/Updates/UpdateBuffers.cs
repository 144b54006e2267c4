using System.Buffers;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Federated.Updates;

/// <summary>
/// Passes large updates in memory from this silo's gateway to its leaves, to avoid rereading them from the store. Bounded; updates that do not
/// fit are read from their files. Thread-safe.
/// </summary>
internal sealed class UpdateBuffers(IOptions<FederatedOptions> options)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ArtifactId, UpdateBuffer> _offered = [];
    private long _bytes;

    /// <summary>Copies an update for a leaf that may be on this silo.</summary>
    /// <returns>False if capacity is exhausted or the same content is already buffered.</returns>
    public bool Offer(ArtifactId content, ReadOnlyMemory<byte> data)
    {
        lock (_gate)
        {
            if (
                data.IsEmpty
                || data.Length > options.Value.UpdateBufferBytes - _bytes
                || _offered.ContainsKey(content)
            )
                return false;
            _bytes += data.Length;
            var rented = ArrayPool<byte>.Shared.Rent(data.Length);
            data.CopyTo(rented);
            _offered.Add(content, new UpdateBuffer(rented, data.Length, Release));
            return true;
        }
    }

    /// <summary>Removes a buffered update, which the caller must dispose. Returns null if the file must be read instead.</summary>
    public UpdateBuffer? Take(ArtifactId content)
    {
        lock (_gate)
            return _offered.Remove(content, out var buffer) ? buffer : null;
    }

    private void Release(UpdateBuffer buffer)
    {
        lock (_gate)
            _bytes -= buffer.Memory.Length;
    }
}
