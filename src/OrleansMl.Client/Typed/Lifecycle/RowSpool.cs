using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Client.Grains;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Holds rows as JSON Lines until their hash shows whether they must be uploaded. A query may return other rows the second time.</summary>
internal sealed class RowSpool : IAsyncDisposable
{
    private const int MaxBytesInMemory = 16 << 20;
    private const int MaxCheckedKeys = 50_000;

    /// <summary>Keys that repeat more identify no rows. Entities that were never saved all have the key 0.</summary>
    private const double MinDistinctKeys = 0.9;

    private Stream _content = new MemoryStream();
    private UInt128 _sum;

    /// <summary>A hash of the rows that does not depend on their order or keys, which may be generated at every start.</summary>
    public string Hash => _sum.ToString(CultureInfo.InvariantCulture);

    public bool IsEmpty => _content.Length == 0;

    public async Task AddAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> rows,
        CancellationToken cancellationToken
    )
    {
        List<string> keys = [];
        await foreach (var row in rows.WithCancellation(cancellationToken))
        {
            if (keys.Count < MaxCheckedKeys && RowKeys.Find(row.Span) is { } key)
                keys.Add(key);
            await AddAsync(row, cancellationToken);
        }

        if (keys.Distinct(StringComparer.Ordinal).Count() < MinDistinctKeys * keys.Count)
            await RemoveKeysAsync(cancellationToken);
    }

    public Task AddAsync(ReadOnlyMemory<byte> row, CancellationToken cancellationToken)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(RowKeys.Find(row.Span) is null ? row.Span : RowKeys.Remove(row.Span), hash);
        _sum = unchecked(_sum + BinaryPrimitives.ReadUInt128LittleEndian(hash));
        return WriteAsync(row, cancellationToken);
    }

    private async Task RemoveKeysAsync(CancellationToken cancellationToken)
    {
        using var keyed = new StreamReader(Rewind());
        _content = new MemoryStream();
        while (await keyed.ReadLineAsync(cancellationToken) is { } line)
            await WriteAsync(RowKeys.Remove(Encoding.UTF8.GetBytes(line)), cancellationToken);
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> row, CancellationToken cancellationToken)
    {
        await _content.WriteAsync(row, cancellationToken);
        await _content.WriteAsync(DatasetImportGrainExtensions.LineEnd, cancellationToken);
        if (_content is MemoryStream { Length: > MaxBytesInMemory })
            await MoveToFileAsync(cancellationToken);
    }

    /// <summary>Returns the rows from their beginning. The spool keeps owning the stream.</summary>
    public Stream Rewind()
    {
        _content.Position = 0;
        return _content;
    }

    public ValueTask DisposeAsync() => _content.DisposeAsync();

    private async Task MoveToFileAsync(CancellationToken cancellationToken)
    {
        await using var memory = Rewind();
        var path = Path.GetTempFileName();
        _content = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);

        // Without a name, the file does not outlast a killed process.
        File.Delete(path);
        await memory.CopyToAsync(_content, cancellationToken);
    }
}
